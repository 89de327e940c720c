package carousel.itests.quorum;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A ring that counts votes: what its nodes read, who sees whom, and what Corosync's own tools say at each node. */
public final class VotingRing {
    private static final Pattern SECTIONS = Pattern.compile("(?ms)^(quorum|nodelist) \\{$.*?^}\\n*");

    private static final Pattern RESULT = Pattern.compile("Quorate|Highest expected|Total votes|Quorum:|Flags");

    private final NamespaceRing ring;
    private final Map<Integer, NodeShell> shells = new TreeMap<>();
    private final TreeSet<Integer> running = new TreeSet<>();
    private List<List<Integer>> parts = List.of();

    /**
     * Starts nodes 1 to this many, of which none sees another: no chance decides who meets whom first.
     *
     * @param daemons how many of them are daemons, the first
     */
    public VotingRing(Path directory, int nodes, int daemons, String quorumAndNodelist)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        ring = NamespaceRing.started(
                directory,
                daemons,
                nodes - daemons,
                (prepared, id) -> {
                    write(prepared.configuration(id), quorumAndNodelist);
                    shells.put(id, new NodeShell(prepared.cluster(), id));
                    if (id == nodes) {
                        cut(prepared.cluster(), alone());
                    }
                },
                "--set",
                "totem.token_coefficient=0",
                // Votes depend on the exact sequence of rings, which fast eviction and quarantine change.
                "--set",
                "totem.failure_detection=corosync");
        running.addAll(shells.keySet());
    }

    public void close() throws IOException, InterruptedException {
        for (NodeShell shell : shells.values()) {
            shell.close();
        }
        ring.close();
    }

    /** All nodes start anew with a file, again alone. */
    void restart(String quorumAndNodelist) throws IOException, InterruptedException {
        for (int id : running) {
            ring.kill(id);
        }
        write(quorumAndNodelist);
        cut(ring.cluster(), alone());
        ring.start(shells.keySet());
        running.addAll(shells.keySet());
        awaitRings();
    }

    private List<List<Integer>> alone() {
        return shells.keySet().stream().map(List::of).toList();
    }

    void write(String quorumAndNodelist) throws IOException {
        for (int id : shells.keySet()) {
            write(ring.configuration(id), quorumAndNodelist);
        }
    }

    private static void write(Path configuration, String quorumAndNodelist) throws IOException {
        String others = SECTIONS.matcher(Files.readString(configuration)).replaceAll("");
        Files.writeString(configuration, others + quorumAndNodelist);
    }

    /**
     * From now on those see each other who are in one part. Who is parted is parted first; then two rings at a time become one: no chance
     * decides who meets whom first.
     */
    void split(List<List<Integer>> next) throws IOException, InterruptedException {
        List<List<Integer>> within = next.stream()
                .flatMap(part -> parts.stream()
                        .map(old -> part.stream().filter(old::contains).toList()))
                .filter(part -> !part.isEmpty())
                .toList();
        if (within.size() > parts.size()) {
            cut(ring.cluster(), within);
            awaitRings();
        }
        while (parts.size() > next.size()) {
            cut(
                    ring.cluster(),
                    next.stream().flatMap(part -> pairs(part).stream()).toList());
            awaitRings();
        }
    }

    /** The present parts within a part, two by two. */
    private List<List<Integer>> pairs(List<Integer> part) {
        List<List<Integer>> within = parts.stream().filter(part::containsAll).toList();
        return IntStream.range(0, (within.size() + 1) / 2)
                .mapToObj(i -> within.stream()
                        .skip(2L * i)
                        .limit(2)
                        .flatMap(List::stream)
                        .sorted()
                        .toList())
                .toList();
    }

    private void cut(CorosyncCluster cluster, List<List<Integer>> next) throws IOException, InterruptedException {
        parts = next;
        if (next.size() == 1) {
            cluster.run("heal");
            return;
        }
        List<String> command = new ArrayList<>(List.of("partition", "--instead"));
        next.forEach(part -> command.add(part.stream().map(String::valueOf).collect(Collectors.joining(","))));
        cluster.run(command.toArray(String[]::new));
    }

    void heal() throws IOException, InterruptedException {
        split(List.of(List.copyOf(shells.keySet())));
    }

    void kill(int id) throws IOException, InterruptedException {
        ring.kill(id);
        running.remove(id);
        awaitRings();
    }

    /** Starts a killed node, which is alone before it comes to its part. */
    void start(int id) throws IOException, InterruptedException {
        List<List<Integer>> before = parts;
        List<List<Integer>> apart = new ArrayList<>(List.of(List.of(id)));
        before.forEach(
                part -> apart.add(part.stream().filter(node -> node != id).toList()));
        split(apart.stream().filter(part -> !part.isEmpty()).toList());
        ring.start(id);
        running.add(id);
        awaitRings();
        split(before);
    }

    /** Those who run, by who sees whom. */
    List<List<Integer>> rings() {
        return parts.stream()
                .map(part -> part.stream().filter(running::contains).toList())
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private void awaitRings() throws IOException, InterruptedException {
        for (List<Integer> members : rings()) {
            ring.awaitRing(members.toArray(Integer[]::new));
        }
    }

    /** Runs a command at a node, and answers what it prints and its status. */
    String run(int id, String command) throws IOException {
        return shells.get(id).run(command);
    }

    /** What the votequorum of each node that runs says of itself, without what is another in each ring. */
    public Map<Integer, String> votes() throws IOException {
        Map<Integer, String> votes = new TreeMap<>();
        for (int id : running) {
            String response = run(id, "corosync-quorumtool -s; corosync-cmapctl runtime.votequorum. quorum.step");
            votes.put(
                    id,
                    response.lines()
                            .filter(line -> !line.startsWith("Date:") && !line.startsWith("Ring ID:"))
                            .collect(Collectors.joining("\n")));
        }
        return votes;
    }

    /** Whether the members of each ring have counted the same. */
    public boolean membersAgree() throws IOException {
        Map<Integer, String> votes = votes();
        return rings().stream()
                .allMatch(members -> members.stream()
                                .map(id -> votes.get(id)
                                        .lines()
                                        .filter(line -> RESULT.matcher(line).lookingAt())
                                        .toList())
                                .distinct()
                                .count()
                        == 1);
    }
}
