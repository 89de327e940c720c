package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a full or read-only disk at startup and later (config reference 3), and the notifications to systemd. */
class StateIT {
    private static final Path PROGRAM = Path.of(System.getProperty("standard.dir"), "bin/carousel-node");

    @TempDir
    Path directory;

    private Path console;
    private Path state;
    private Path stateDirectory;
    private Process process;

    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        console = directory.resolve("console.log");
        state = Files.createDirectory(directory.resolve("state"));
        stateDirectory = Files.createDirectory(directory.resolve("kept"));
        Files.writeString(directory.resolve("corosync.conf"), """
                totem {
                	version: 2
                	cluster_name: state
                	transport: knet
                	token: 1000
                }
                nodelist {
                	node {
                		name: one
                		nodeid: 1
                		ring0_addr: 127.0.0.1
                	}
                }
                system {
                	state_dir: %s
                }
                logging {
                	to_syslog: no
                }
                """.formatted(stateDirectory));
    }

    @AfterEach
    void end() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Starts a node in a network and mounts of its own, which a shell script prepares. */
    private void start(String prepare, String... environment) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "-m", "-n", "sh", "-c"));
        command.add("set -e; ip link set lo up; " + prepare + "; exec \"$@\"");
        command.addAll(List.of("sh", "env"));
        command.addAll(List.of(environment));
        command.addAll(List.of(PROGRAM.toString(), "--parent-pipe", "--node", "one", "--state", state.toString()));
        command.addAll(List.of("-c", directory.resolve("corosync.conf").toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process = builder.redirectOutput(TestLogs.add(console)).start();
    }

    private static String full(Path directory) {
        return "mount -t tmpfs -o size=8k none " + directory + "; head -c 100000 /dev/zero > " + directory
                + "/fill || true";
    }

    private String console() {
        try {
            return Files.readString(console);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void awaitConsole(String text) throws InterruptedException {
        Await.until("the node logs: " + text, () -> {
            if (!console().contains(text)) {
                throw new IllegalStateException(console());
            }
            return true;
        });
    }

    private void assertExits(int status, String errorMessage) throws InterruptedException {
        Await.exit("the node", process);
        assertEquals(status, process.exitValue(), this::console);
        assertTrue(console().contains(errorMessage), this::console);
        assertTrue(console().contains("Corosync Cluster Engine exiting with status " + status), this::console);
    }

    @Test
    void exitsWith16IfStateDirectoryIsReadOnly() throws Exception {
        start("mount -t tmpfs -o ro none " + stateDirectory);
        assertExits(16, "Cannot write to state directory " + stateDirectory + ": Read-only file system");
    }

    @Test
    void exitsWith21IfStateDirectoryIsFull() throws Exception {
        start(full(stateDirectory));
        assertExits(21, "Couldn't write ringid file '" + stateDirectory + "/ringid_1': No space left on device");
    }

    @Test
    void nodeKeepsFormingRingsWhenItsDiskFillsUp() throws Exception {
        start("mount -t tmpfs -o size=16k none " + stateDirectory);
        awaitConsole("ready to provide service");
        inMountsOfNode("head -c 100000 /dev/zero > " + stateDirectory + "/fill || true");
        for (int ring = 0; ring < 2; ring++) {
            int formed = formedRings();
            pauseLongerThanTokenTimeout();
            Await.until("a ring forms", () -> formedRings() > formed);
        }
        assertTrue(process.isAlive(), this::console);
        assertFalse(console().contains("Couldn't"), this::console);
    }

    private void pauseLongerThanTokenTimeout() throws IOException, InterruptedException {
        signal("STOP");
        Thread.sleep(3000);
        signal("CONT");
    }

    /** The pause is logged once, as by Corosync (logging 8), whichever timer detects it. */
    @Test
    void logsPauseOnce() throws Exception {
        start("true");
        awaitConsole("ready to provide service");
        int formed = formedRings();
        int logged = console().length();
        pauseLongerThanTokenTimeout();
        Await.until("a ring forms", () -> formedRings() > formed);
        // A busy machine may also have paused the node briefly.
        List<String> told = console()
                .substring(logged)
                .lines()
                .filter(line -> line.matches(".*was not scheduled .* for ([3-9]|\\d\\d+)\\d{3}\\.\\d+ ms.*"))
                .toList();
        assertEquals(1, told.size(), this::console);
        assertTrue(
                told.get(0)
                        .matches(
                                ".* warning +\\[MAIN  ] Corosync main process was not scheduled \\(@\\d{13}\\) for \\d{4,}\\.\\d{4} ms"
                                        + " \\(threshold is 800\\.0000 ms\\)\\. Consider token timeout increase\\."),
                told.get(0));
    }

    private int formedRings() {
        return console().split("A new membership", -1).length;
    }

    private void inMountsOfNode(String script) throws IOException, InterruptedException {
        run("nsenter", "-t", Long.toString(process.pid()), "-m", "sh", "-c", script);
    }

    private void signal(String name) throws IOException, InterruptedException {
        run("kill", "-" + name, Long.toString(process.pid()));
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor(), String.join(" ", command));
    }

    /** These are the messages that systemd's {@code Type=notify} relies on. */
    @Test
    void notifiesSystemdOfReadinessAndStop() throws Exception {
        Path received = directory.resolve("heard");
        Process manager = new ProcessBuilder(
                        "python3", "-u", "-c", """
                import socket, sys
                s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
                s.bind(sys.argv[1])
                print("listening")
                while True:
                    print(s.recv(4096).decode())
                """, directory.resolve("notify").toString())
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(received))
                .start();
        try {
            Await.until("a process listens", () -> Files.readString(received).startsWith("listening"));
            start("true", "NOTIFY_SOCKET=" + directory.resolve("notify"));
            Await.until("the node is ready", () -> Files.readAllLines(received).contains("READY=1"));
            assertTrue(console().contains("ready to provide service"), this::console);
            process.destroy();
            Await.exit("the node", process);
            Await.until(
                    "the node reports that it stops",
                    () -> Files.readAllLines(received).contains("STOPPING=1"));
            List<String> lines = Files.readAllLines(received);
            assertEquals("STOPPING=1", lines.get(lines.size() - 1), lines::toString);
        } finally {
            manager.destroyForcibly().waitFor();
        }
    }
}
