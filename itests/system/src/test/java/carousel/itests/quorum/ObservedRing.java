package carousel.itests.quorum;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.QuorumWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A ring of only daemons or only Carousel nodes, with a libquorum client on each member. */
final class ObservedRing {
    /** Allows for the quarantine of a node that was evicted repeatedly. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);

    private static final Duration QUERY_INTERVAL = Duration.ofMillis(100);

    /**
     * The losses that the clients have seen.
     *
     * @param quorum the ids of the nodes that reported a lack of quorum
     * @param member the ids of the nodes that reported a ring without a member
     */
    record Losses(Set<Integer> quorum, Set<Integer> member) {
        boolean isEmpty() {
            return quorum.isEmpty() && member.isEmpty();
        }

        @Override
        public String toString() {
            return isEmpty() ? "no loss" : quorum + " lost quorum, " + member + " lost a member";
        }
    }

    private final NamespaceRing ring;
    private final List<Integer> ids;
    private final Map<Integer, QuorumWatch> clients = new TreeMap<>();

    /** Starts the members with exactly this corosync.conf, without the settings that the fixtures add. */
    ObservedRing(Path directory, int daemons, int nodes, String configuration)
            throws IOException, InterruptedException {
        ids = IntStream.rangeClosed(1, daemons + nodes).boxed().toList();
        ring = NamespaceRing.prepared(
                Files.createDirectories(directory),
                daemons,
                nodes,
                (unstarted, id) -> Files.writeString(unstarted.configuration(id), configuration));
    }

    /** A daemon can spin while its ring changes. At real-time priority, a few of them would stop the whole machine. */
    void removeRealTimePriority() throws IOException, InterruptedException {
        for (String pid : processIds(ids)) {
            cluster().run("exec", "1", "chrt", "--all-tasks", "--other", "--pid", "0", pid);
        }
    }

    void connectClients(Path quorumPeer) throws IOException, InterruptedException {
        for (int id : ids) {
            clients.put(id, new QuorumWatch(ring.cluster(), id, quorumPeer, QUERY_INTERVAL));
        }
    }

    CorosyncCluster cluster() {
        return ring.cluster();
    }

    List<String> processIds(List<Integer> members) throws IOException, InterruptedException {
        List<String> pids = new ArrayList<>();
        for (int id : members) {
            pids.add(
                    ring.isReal(id)
                            ? cluster().run("env", Integer.toString(id)).replaceAll("(?s).* PID=(\\d+) .*", "$1")
                            : Long.toString(ring.node(id).pid()));
        }
        return pids;
    }

    /** Waits until each client knows of all members, and has got the response "quorate" to a new query. */
    void awaitComplete() throws InterruptedException {
        long beginNanos = System.nanoTime();
        for (Map.Entry<Integer, QuorumWatch> entry : clients.entrySet()) {
            QuorumWatch client = entry.getValue();
            Await.until(
                    "node " + entry.getKey() + " is quorate with all members",
                    RECOVERY_TIMEOUT,
                    () -> client.members().equals(allMembers()) && client.lastQuorateNanos() > beginNanos);
        }
    }

    /** Takes a value of {@link System#nanoTime}, which is also the clients' clock. */
    Losses lossesSince(long nanos) throws IOException {
        Losses losses = new Losses(new TreeSet<>(), new TreeSet<>());
        for (Map.Entry<Integer, QuorumWatch> entry : clients.entrySet()) {
            if (entry.getValue().hasLostQuorumSince(nanos)) {
                losses.quorum().add(entry.getKey());
            }
            if (entry.getValue().hasLeftViewSince(nanos, allMembers())) {
                losses.member().add(entry.getKey());
            }
        }
        return losses;
    }

    private String allMembers() {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns the last lines of each member's log. */
    String logs(int lineCount) throws IOException {
        StringBuilder logs = new StringBuilder();
        for (int id : ids) {
            List<String> lines = ring.logFile(id).lines().toList();
            logs.append(ring.isReal(id) ? "\n--- daemon " : "\n--- node ")
                    .append(id)
                    .append('\n');
            logs.append(String.join("\n", lines.subList(Math.max(0, lines.size() - lineCount), lines.size())));
        }
        return logs.toString();
    }

    void close() throws IOException, InterruptedException {
        clients.values().forEach(QuorumWatch::close);
        ring.close();
    }
}
