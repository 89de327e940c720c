package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.RingOutput;
import carousel.itests.fixture.WaitReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Nodes on loopback addresses that are set up with {@code carousel cluster}, each in its own directory. */
final class ManagedCluster {
    private final Path distribution;
    private final Path directory;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();

    ManagedCluster(Path directory) {
        this(Path.of(System.getProperty("standard.dir")), directory);
    }

    ManagedCluster(Path distribution, Path directory) {
        this.distribution = distribution;
        this.directory = directory;
    }

    Path configuration(int id) {
        return directory.resolve("etc" + id + "/corosync.conf");
    }

    Path key(int id) {
        return configuration(id).resolveSibling("authkey");
    }

    NodeProcess node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** Runs init or join for a node. */
    ProgramRun setUp(int id, String arguments) throws IOException, InterruptedException {
        return setUp(List.of(), id, arguments);
    }

    /** Runs init or join through the command in {@code prefix}. */
    ProgramRun setUp(List<String> prefix, int id, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.add(distribution.resolve("bin/carousel-cluster").toString());
        command.addAll(List.of(arguments.split(" ", 0)));
        command.addAll(
                List.of("-c", configuration(id).toString(), "--name", "node" + id, "--address", "127.0.0." + id));
        return ProgramRun.of(directory, command);
    }

    /** Returns the arguments of the join or adopt commands that an output shows. */
    static List<String> printedCommands(String output) {
        return Pattern.compile("carousel cluster (\\w+ \\S+ CRSL1-\\S+)")
                .matcher(output)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Creates and starts node 1, and returns the join commands. */
    List<String> init() throws IOException, InterruptedException {
        ProgramRun run = setUp(1, "init");
        assertEquals(0, run.status(), run::toString);
        // Real-time scheduling would starve concurrent tests, and a loaded machine needs a longer token timeout.
        Files.writeString(
                configuration(1),
                Files.readString(configuration(1))
                        .replace(
                                "totem {",
                                "system {\n    sched_rr: no\n    move_to_root_cgroup: no\n}\n\ntotem {\n    # Allow for slow machines.\n    token: 5000"));
        start(1);
        run(1, "apply " + configuration(1));
        return printedCommands(run.output());
    }

    void join(int id, String command) throws IOException, InterruptedException {
        ProgramRun run = setUp(id, command);
        assertEquals(0, run.status(), run::toString);
    }

    /** Starts a node. It leaves the sockets for C clients free, so that a Corosync daemon can run next to it. */
    void start(int id) throws IOException, InterruptedException {
        String options =
                "CAROUSEL_OPTS=" + System.getenv().getOrDefault("CAROUSEL_OPTS", "") + " -Dcarousel.ipc.server=false";
        nodes.put(
                id,
                new NodeProcess(
                        distribution,
                        directory.resolve("node" + id),
                        List.of("env", options),
                        "-c",
                        configuration(id).toString(),
                        "--node",
                        "node" + id));
    }

    String run(int id, String arguments) throws IOException {
        return node(id).shell("cluster " + arguments);
    }

    /** Returns the command line with which an administrator runs a subcommand on a node. */
    String commandLine(int id, String arguments) {
        return distribution.resolve("bin/carousel") + " cluster --state " + node(id).state() + " " + arguments;
    }

    void assertFails(int id, String arguments, String reason) {
        String message =
                assertThrows(IOException.class, () -> run(id, arguments)).toString();
        assertTrue(message.contains(reason), message);
    }

    /** Waits until these nodes form a quorate ring, have the same files and run with them. */
    void awaitAgreement(Integer... ids) throws InterruptedException {
        Await.untilAsserted("the nodes " + List.of(ids) + " agree", () -> {
            run(ids[0], "status --wait");
            for (int id : ids) {
                assertEquals(List.of(ids), RingOutput.members(node(id).shell("carousel:ring")));
                assertEquals(sharedText(ids[0]), sharedText(id));
                assertEquals(-1, Files.mismatch(key(ids[0]), key(id)));
                assertTrue(sharedText(id)
                        .contains("config_version: " + node(id).shell("cmapctl -q -g totem.config_version") + "\n"));
                node(id).shell("quorumtool -s"); // This fails without quorum.
            }
        });
    }

    String sharedText(int id) throws IOException {
        return Files.readString(configuration(id)).replace(key(id).toString(), "KEY");
    }

    /** Runs a command on node 1, and kills that node when node 2 has replaced a number of files. */
    void killInitiator(String arguments, int replacedFiles) throws Exception {
        try (WatchService watcher = directory.getFileSystem().newWatchService()) {
            directory.resolve("etc2").register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
            directory.resolve("etc2/carousel-cluster").register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
            FutureTask<String> command = new FutureTask<>(() -> run(1, arguments));
            new Thread(command).start();
            for (long seen = 0; seen < replacedFiles; ) {
                WaitReport report = new WaitReport();
                WatchKey events = watcher.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                if (events == null) {
                    throw new AssertionError(
                            report.timedOut("node 2 replaces more than " + seen + " files") + "\n" + command.get());
                }
                seen += events.pollEvents().stream()
                        .filter(event -> !String.valueOf(event.context()).endsWith(".tmp"))
                        .count();
                events.reset();
            }
            node(1).kill();
        }
    }

    String logs() {
        return nodes.values().stream().map(NodeProcess::log).collect(Collectors.joining("\n----\n"));
    }

    void close() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.close();
        }
    }
}
