package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.RealCluster;
import carousel.itests.fixture.UnpackedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Balancers of one ring between a client and three backends, in network namespaces ({@code cnf/commands/maglev-lab}). */
final class MaglevLab {
    static final Duration PATIENCE = NamespaceRing.PATIENCE;
    static final Path COMMANDS = Path.of(System.getProperty("carousel.program")).resolveSibling("cnf/commands");

    private static final String SCRIPT = COMMANDS.resolve("maglev-lab").toString();
    private static final String NAME = "maglev" + ProcessHandle.current().pid();

    private final Path folder;
    private final Wrapper wrapper;
    private final Path distribution;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, Process> backends = new TreeMap<>();

    /** What runs a balancer's program inside its network. Asked when the network is there. */
    interface Wrapper {
        List<String> of(int balancer) throws IOException, InterruptedException;
    }

    /** Nothing runs yet; to be closed all the same when {@link #start} fails. */
    MaglevLab(Path folder) {
        this(folder, balancer -> List.of());
    }

    /** The same with programs that run the balancers. */
    MaglevLab(Path folder, Wrapper wrapper) {
        this.folder = folder;
        this.wrapper = wrapper;
        distribution = folder.resolve("distribution");
    }

    /** Why this cannot be done here, in a sentence; empty when it can. */
    static Optional<String> missing() throws IOException, InterruptedException {
        return Files.exists(Path.of("/dev/net/tun"))
                ? RealCluster.missingForNamespaces()
                : Optional.of("there is no /dev/net/tun (modprobe tun)");
    }

    /** A file for three balancers with what else is to be said in the section {@code maglev}. */
    static Path configuration(Path folder, String maglev) throws IOException {
        String nodes = IntStream.rangeClosed(1, 3)
                .mapToObj("node {\nring0_addr: 10.77.0.%1$d\nname: m%1$d\nnodeid: %1$d\n}\n"::formatted)
                .collect(Collectors.joining());
        String tunnels = IntStream.rangeClosed(1, 3)
                .mapToObj("%1$d: 10.99.0.%1$d\n"::formatted)
                .collect(Collectors.joining());
        return Files.writeString(
                folder.resolve("corosync.conf"),
                "totem {\nversion: 2\ncluster_name: maglev\ntransport: knet\ntoken: 3000\n}\nnodelist {\n" + nodes
                        + "}\nquorum {\nprovider: corosync_votequorum\n}\nlogging {\nto_stderr: yes\n}\n"
                        + "maglev {\nmtu: 1600\ntunnel {\n" + tunnels + "}\n" + maglev + "}\n");
    }

    /** Starts balancers from 1 on, and waits until all of them balance. */
    void start(Path configuration, int balancers) throws IOException, InterruptedException {
        Files.createDirectory(distribution);
        UnpackedNode.unpack(Path.of(System.getProperty("full.archive")), distribution);
        int[] numbers = IntStream.rangeClosed(1, balancers).toArray();
        script("up", numbers);
        for (int number = 1; number <= 3; number++) {
            startBackend(number);
        }
        for (int number : numbers) {
            List<String> prefix = new ArrayList<>(inside("m" + number));
            prefix.addAll(wrapper.of(number));
            nodes.put(
                    number,
                    new NodeProcess(
                            distribution,
                            folder.resolve("m" + number),
                            prefix,
                            "-c",
                            configuration.toString(),
                            "--node",
                            "m" + number));
        }
        awaitBalancers(numbers);
    }

    /** Waits until these nodes are one ring, agree, and find all backends alive. */
    void awaitBalancers(int... numbers) throws InterruptedException {
        Integer[] members = Arrays.stream(numbers).boxed().toArray(Integer[]::new);
        for (int number : numbers) {
            node(number).awaitMembers(PATIENCE, members);
        }
        awaitAgreement(numbers);
        Await.untilHolds("all backends are up", PATIENCE, () -> {
            for (int number : numbers) {
                assertEquals(List.of("up", "up", "up"), states(number));
            }
        });
    }

    /** Waits until these nodes are at the same epoch with the same table. */
    void awaitAgreement(int... numbers) throws InterruptedException {
        Await.untilHolds("all balancers agree", PATIENCE, () -> {
            for (int number : numbers) {
                assertEquals(epoch(numbers[0]), epoch(number));
                assertEquals(digest(numbers[0]), digest(number));
            }
        });
    }

    private static void script(String word, int... numbers) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(SCRIPT, word, NAME));
        Arrays.stream(numbers).mapToObj(Integer::toString).forEach(command::add);
        run(command);
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> command + ": " + output);
        return output;
    }

    private static List<String> inside(String place) {
        return List.of("nsenter", "--net=/run/netns/" + NAME + "-" + place);
    }

    /** A command for a place: {@code client}, {@code router}, {@code m1} and so on, {@code b1} to {@code b3}. */
    static List<String> command(String place, String... words) {
        List<String> command = new ArrayList<>(inside(place));
        command.addAll(List.of(words));
        return command;
    }

    /** Runs a command that must succeed, and returns what it printed. */
    static String run(String place, String... words) throws IOException, InterruptedException {
        return run(command(place, words));
    }

    Path distribution() {
        return distribution;
    }

    /** A bundle of the distribution by its symbolic name. */
    Path bundle(String name) throws IOException {
        try (Stream<Path> files = Files.list(distribution.resolve("bundles"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(name + "-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    NodeProcess node(int number) {
        return nodes.get(number);
    }

    /** Has the router send packets to these balancers alone. */
    static void route(int... balancers) throws IOException, InterruptedException {
        script("balancers", balancers);
    }

    void startBackend(int number) throws IOException, InterruptedException {
        List<String> command = List.of(
                SCRIPT,
                "backend",
                NAME + "-b" + number,
                "10.88.0.1" + number,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-cp",
                distribution.resolve("bundles") + "/*",
                "carousel.service.maglev.internal.plane.TestBackend",
                "unwrap",
                "b" + number);
        backends.put(number, await("is ready", command, folder.resolve("b" + number + ".log")));
    }

    /** Starts a program that goes on, and waits until it has said something. */
    static Process await(String said, List<String> command, Path log) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Await.until(command + " says \"" + said + "\"", PATIENCE, () -> {
            String all = Files.readString(log);
            if (!process.isAlive()) {
                throw new IllegalStateException("it ended: " + all);
            }
            return all.contains(said);
        });
        return process;
    }

    void stopBackend(int number) throws InterruptedException {
        backends.remove(number).destroy();
    }

    /** Gets a page of so many lines as the client. */
    static Process get(String address, int lines) throws IOException {
        String script = "exec 3<> /dev/tcp/" + address + "/80 && printf 'GET /" + lines
                + " HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3";
        return new ProcessBuilder(command("client", "timeout", "40", "bash", "-c", script))
                .redirectErrorStream(true)
                .start();
    }

    /** The page's lines, each with the name of the backend that has sent it. */
    static List<String> lines(Process page) throws IOException, InterruptedException {
        String text = new String(page.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, page.waitFor(), text);
        return text.lines().filter(line -> line.matches("[^ ]+ [0-9]+")).toList();
    }

    /** Which backend answers a new connection. */
    static String answer(String address) throws IOException, InterruptedException {
        return lines(get(address, 1)).get(0).replaceAll(" .*", "");
    }

    /** What a node says in its shell with {@code --json}: all values of a field, in their order. */
    List<String> values(int number, String view, String field) throws IOException {
        return Pattern.compile("\"" + field + "\": \"?([^\",}]*)")
                .matcher(node(number).shell("carousel:maglev " + view + " --json"))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    String epoch(int number) throws IOException {
        return values(number, "state", "epoch").get(0);
    }

    String digest(int number) throws IOException {
        return values(number, "table", "digest").get(0);
    }

    /** Of all backends, by their names. */
    List<String> states(int number) throws IOException {
        return values(number, "state", "state");
    }

    /** Ends everything. */
    void close() throws IOException, InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
        backends.values().forEach(Process::destroy);
        script("down");
    }
}
