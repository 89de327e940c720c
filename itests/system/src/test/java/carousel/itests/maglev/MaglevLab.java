package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.TestLogs;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
    static final Path COMMANDS = Path.of(System.getProperty("carousel.program")).resolveSibling("cnf/commands");

    private static final String SCRIPT = COMMANDS.resolve("maglev-lab").toString();
    static final String NAME = "maglev" + ProcessHandle.current().pid();

    private final Path directory;
    private final Wrapper wrapper;
    private final Path distribution = Path.of(System.getProperty("full.dir"));
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, Process> backends = new TreeMap<>();

    /** Supplies the command prefix for a balancer. Called after its network namespace exists. */
    interface Wrapper {
        List<String> of(int balancer) throws IOException, InterruptedException;
    }

    /** Creates a lab without starting it. Close it even if {@link #start} fails. */
    MaglevLab(Path directory) {
        this(directory, balancer -> List.of());
    }

    /** Creates a lab whose balancers run under a wrapper command. */
    MaglevLab(Path directory, Wrapper wrapper) {
        this.directory = directory;
        this.wrapper = wrapper;
    }

    /** Returns why the lab cannot run on this machine, or an empty result if it can. */
    static Optional<String> missing() throws IOException, InterruptedException {
        return Files.exists(Path.of("/dev/net/tun"))
                ? CorosyncCluster.missingForNamespaces()
                : Optional.of("there is no /dev/net/tun (modprobe tun)");
    }

    /** Writes a corosync.conf for three balancers with additional lines in the section {@code maglev}. */
    static Path configuration(Path directory, String maglev) throws IOException {
        String nodes = IntStream.rangeClosed(1, 3)
                .mapToObj("node {\nring0_addr: 10.77.0.%1$d\nname: m%1$d\nnodeid: %1$d\n}\n"::formatted)
                .collect(Collectors.joining());
        String tunnels = IntStream.rangeClosed(1, 3)
                .mapToObj("%1$d: 10.99.0.%1$d\n"::formatted)
                .collect(Collectors.joining());
        return Files.writeString(
                directory.resolve("corosync.conf"),
                "totem {\nversion: 2\ncluster_name: maglev\ntransport: knet\ntoken: 3000\nfailure_detection: adaptive\n}\nnodelist {\n"
                        + nodes
                        + "}\nquorum {\nprovider: corosync_votequorum\n}\nlogging {\nto_stderr: yes\n}\n"
                        + "maglev {\ntunnel {\n" + tunnels + "}\n" + maglev + "}\n");
    }

    /** Starts balancers from 1 on, and waits until all of them balance. */
    void start(Path configuration, int balancers) throws IOException, InterruptedException {
        int[] numbers = IntStream.rangeClosed(1, balancers).toArray();
        script("up", numbers);
        compileBackend();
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
                            directory.resolve("m" + number),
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
            node(number).awaitMembers(members);
        }
        awaitAgreement(numbers);
        Await.untilAsserted("all backends are up", () -> {
            for (int number : numbers) {
                assertEquals(List.of("up", "up", "up"), states(number));
            }
        });
    }

    /** Waits until these nodes are at the same epoch with the same table. */
    void awaitAgreement(int... numbers) throws InterruptedException {
        Await.untilAsserted("all balancers agree", () -> {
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

    static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> command + ": " + output);
        return output;
    }

    private static List<String> inside(String namespace) {
        return List.of("nsenter", "--net=/run/netns/" + NAME + "-" + namespace);
    }

    /** Returns a command for a namespace: {@code client}, {@code router}, {@code mN}, or {@code b1} to {@code b3}. */
    static List<String> command(String namespace, String... arguments) {
        List<String> command = new ArrayList<>(inside(namespace));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a command that must succeed, and returns what it printed. */
    static String run(String namespace, String... arguments) throws IOException, InterruptedException {
        return run(command(namespace, arguments));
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

    /** Makes the router send packets to these balancers only. */
    static void route(int... balancers) throws IOException, InterruptedException {
        script("balancers", balancers);
    }

    /** Compiles the backend once. Running it from its source would compile it at each start. */
    private void compileBackend() throws IOException, InterruptedException {
        run(List.of(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-proc:none",
                "-cp",
                distribution.resolve("bundles") + "/*",
                "-d",
                directory.resolve("classes").toString(),
                COMMANDS.resolve("MaglevBackend.java").toString()));
    }

    void startBackend(int number) throws IOException, InterruptedException {
        List<String> command = List.of(
                SCRIPT,
                "backend",
                NAME + "-b" + number,
                "10.88.0.1" + number,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                distribution.resolve("bundles") + "/*" + File.pathSeparator + directory.resolve("classes"),
                "MaglevBackend",
                "unwrap",
                "b" + number);
        backends.put(number, await("is ready", command, directory.resolve("b" + number + ".log")));
    }

    /** Starts a long-running program, and waits until its output contains the string. */
    static Process await(String printed, List<String> command, Path log) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(log))
                .start();
        Await.until(command + " prints \"" + printed + "\"", () -> {
            String all = Files.readString(log);
            if (!process.isAlive()) {
                throw new IllegalStateException("it ended: " + all);
            }
            return all.contains(printed);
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

    /** Returns the backend that serves a new connection. */
    static String answer(String address) throws IOException, InterruptedException {
        return lines(get(address, 1)).get(0).replaceAll(" .*", "");
    }

    /** Returns all values of a field in the JSON output of {@code carousel:maglev}, in order. */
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

    /** Returns the states of all backends, sorted by name. */
    List<String> states(int number) throws IOException {
        return values(number, "state", "state");
    }

    /** Stops all processes and deletes the namespaces. */
    void close() throws IOException, InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
        backends.values().forEach(Process::destroy);
        script("down");
    }
}
