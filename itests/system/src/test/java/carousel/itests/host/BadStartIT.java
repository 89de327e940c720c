package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node that cannot start exits with Corosync's status and message (config reference 2, 3), and neither stores nor
 * sends anything.
 */
class BadStartIT {
    private static final Path PROGRAM = Path.of(System.getProperty("standard.dir"), "bin/carousel-node");
    private static final Path BUNDLES =
            Path.of(System.getProperty("standard.dir"), "bundles").normalize();
    private static final Pattern DATAGRAMS = Pattern.compile("(?m)^Udp: \\d+ \\d+ \\d+ (\\d+) ");

    private static final String[] WITHOUT_OVERRIDE = {"setpriv", "--bounding-set", "-dac_override,-dac_read_search"};

    @TempDir
    Path directory;

    private Path file;
    private Path state;
    private Path stateDirectory;

    /** The other node's address is local too, so a node that started would send packets to it. */
    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        state = Files.createDirectory(directory.resolve("state"));
        stateDirectory = Files.createDirectory(directory.resolve("kept"));
        file = Files.writeString(directory.resolve("corosync.conf"), """
                totem {
                	version: 2
                	cluster_name: bad
                	transport: knet
                	token: 1000
                }
                nodelist {
                	node {
                		name: one
                		nodeid: 1
                		ring0_addr: 127.0.0.1
                	}
                	node {
                		name: two
                		nodeid: 2
                		ring0_addr: 127.0.0.2
                	}
                }
                quorum {
                	provider: corosync_votequorum
                }
                system {
                	state_dir: %s
                }
                logging {
                	to_syslog: no
                }
                """.formatted(stateDirectory));
    }

    static Stream<Arguments> errors() {
        return Stream.of(
                Arguments.of(
                        "token: 1000",
                        "token: abc",
                        8,
                        "parser error: FILE:5: Value of key \"totem.token\" is expected to be integer in range (0..4294967295),"
                                + " but \"abc\" was given"),
                Arguments.of("\tring0_addr", "\tringx_addr", 8, "parse error in config: No interfaces defined"),
                Arguments.of(
                        "to_syslog: no",
                        "to_syslog: perhaps",
                        7,
                        "parse error in config: unknown value for to_syslog."),
                Arguments.of(
                        "provider: corosync_votequorum",
                        "provider: corosync_nonsense",
                        20,
                        "Quorum provider: corosync_nonsense failed to initialize."),
                Arguments.of(
                        "provider: corosync_votequorum",
                        "provider: corosync_nonsense",
                        20,
                        "Service engine 'corosync_quorum' failed to load for reason 'Invalid quorum provider'"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void exitsOnInvalidFile(String good, String bad, int status, String errorMessage) throws Exception {
        Files.writeString(file, Files.readString(file).replace(good, bad));
        assertExitsWithoutSideEffects(status, errorMessage.replace("FILE", file.toString()));
    }

    @Test
    void exitsOnMissingFile() throws Exception {
        Files.delete(file);
        assertExitsWithoutSideEffects(8, "Can't read file " + file + ": No such file or directory");
        assertEquals(List.of(), list(state), "not even a log is kept");
    }

    /** Even root needs a capability to read a file with mode 000. */
    @Test
    void exitsOnUnreadableFile() throws Exception {
        chmod("000", file);
        assertExitsWithoutSideEffects(8, "Can't read file " + file + ": Permission denied", WITHOUT_OVERRIDE);
        assertEquals(List.of(), list(state), "not even a log is kept");
    }

    /** Unlike Corosync, the node creates a missing state directory if it can. */
    @Test
    void exitsWith16IfStateDirectoryCannotBeCreated() throws Exception {
        Path belowFile = Files.writeString(directory.resolve("file"), "").resolve("kept");
        Files.writeString(file, Files.readString(file).replace(stateDirectory.toString(), belowFile.toString()));
        assertExitsWithoutSideEffects(16, "Cannot make state directory " + belowFile + ": Not a directory");
    }

    /** The directory has mode 500, and root lacks the capability to override that. */
    @Test
    void exitsWith16IfStateDirectoryIsNotWritable() throws Exception {
        chmod("500", stateDirectory);
        assertExitsWithoutSideEffects(
                16, "Cannot write to state directory " + stateDirectory + ": Permission denied", WITHOUT_OVERRIDE);
    }

    /**
     * Each case has a shell command that breaks the environment, in private mount and PID namespaces, and the expected
     * status and message.
     */
    static Stream<Arguments> places() {
        String another =
                "mount -t tmpfs tmpfs /run; \"$NODE\" --node one -c \"$FILE\" --state \"$%s\" > \"$FOLDER/log\" 2>&1 &"
                        + " until test -f \"$%s/ready\"; do sleep 0.1; done";
        return Stream.of(
                Arguments.of(
                        "mount -t tmpfs -o ro tmpfs \"$STATE\"",
                        16,
                        "the state directory STATE cannot be used: STATE: Read-only file system"),
                Arguments.of(
                        "sed 's/^carousel.knet-.*/carousel.knet-0.jar/' \"$BUNDLES/LIST\" > \"$FOLDER/list\"; mount --bind \"$FOLDER/list\" \"$BUNDLES/LIST\"",
                        16,
                        "BUNDLES/carousel.knet-0.jar is missing: unpack the distribution again."),
                Arguments.of(
                        "echo half > \"$FOLDER/jar\"; mount --bind \"$FOLDER/jar\" \"$BUNDLES\"/carousel.api-*.jar",
                        16,
                        "cannot be installed: zip END header not found. Skipping it."),
                Arguments.of(
                        another.formatted("STATE", "STATE"),
                        18,
                        "Another Corosync instance is already running: the state directory STATE is in use by process "),
                Arguments.of(
                        another.formatted("FOLDER", "FOLDER"),
                        18,
                        "Another Corosync instance is already running: 127.0.0.1:5405: Address already in use"));
    }

    @ParameterizedTest
    @MethodSource("places")
    void exitsInUnusableEnvironment(String preparation, int status, String errorMessage) throws Exception {
        assertExitsAt(preparation, status, errorMessage);
    }

    @Test
    void exitsIfCorosyncIsRunning() throws Exception {
        Optional<String> missing = CorosyncCluster.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assertExitsAt(
                "mount -t tmpfs tmpfs /run; hostname one; corosync -f -c \"$FILE\" > \"$FOLDER/log\" 2>&1 &"
                        + " until corosync-quorumtool -s > \"$FOLDER/tool\" 2>&1 || test $? = 2; do sleep 0.1; done",
                18,
                "Another Corosync instance is already running: 127.0.0.1:5405: Address already in use");
    }

    /** The start script reports this, because Java cannot run without the library. */
    @Test
    void exitsOnMissingLibrary() throws Exception {
        ProgramRun run = startAt("{ cat \"$BUNDLES/../lib/LIST\"; echo none.jar; } > \"$FOLDER/list\";"
                + " mount --bind \"$FOLDER/list\" \"$BUNDLES/../lib/LIST\"");
        assertEquals(16, run.status(), run::toString);
        assertTrue(run.errors().endsWith("/lib/none.jar is missing: unpack the distribution again.\n"), run::toString);
    }

    private void assertExitsAt(String preparation, int status, String errorMessage) throws Exception {
        ProgramRun run = startAt(preparation);
        assertEquals(status, run.status(), run::toString);
        String expected = errorMessage.replace("STATE", state.toString()).replace("BUNDLES", BUNDLES.toString());
        assertTrue(output(run).contains(expected), run::toString);
        assertTrue(output(run).contains("Corosync Cluster Engine exiting with status " + status), run::toString);
        assertFalse(output(run).contains("A new membership"), run::toString);
    }

    private ProgramRun startAt(String preparation) throws IOException, InterruptedException {
        return start(
                "env",
                "NODE=" + PROGRAM,
                "FILE=" + file,
                "STATE=" + state,
                "FOLDER=" + stateDirectory,
                "BUNDLES=" + BUNDLES,
                "unshare",
                "--uts",
                "sh",
                "-c",
                preparation + "; exec \"$@\"",
                "sh");
    }

    private static void chmod(String mode, Path path) throws IOException, InterruptedException {
        assertEquals(
                0, new ProcessBuilder("chmod", mode, path.toString()).start().waitFor());
    }

    private void assertExitsWithoutSideEffects(int status, String errorMessage, String... prefix) throws Exception {
        ProgramRun run = start(prefix);
        assertEquals(status, run.status(), run::toString);
        assertTrue(output(run).contains(errorMessage), run::toString);
        assertTrue(output(run).contains("Corosync Cluster Engine exiting with status " + status), run::toString);
        assertEquals(List.of(), list(stateDirectory), "the state directory");
        assertFalse(Files.exists(state.resolve("ready")), "it was never ready");
        for (String step : List.of("Configuring link", "Service engine loaded", "server name", "A new membership")) {
            assertFalse(output(run).contains(step), run::toString);
        }
        assertNothingSent(run);
    }

    private static String output(ProgramRun run) {
        return run.output() + run.errors();
    }

    private static List<String> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    /** Checks the packet counters of the node's private network. */
    private static void assertNothingSent(ProgramRun run) {
        Matcher datagrams = DATAGRAMS.matcher(run.output());
        assertTrue(datagrams.find(), run::toString);
        assertEquals("0", datagrams.group(1), () -> "datagrams sent: " + run);
    }

    private ProgramRun start(String... prefix) throws IOException, InterruptedException {
        // A node that starts anyway exits with the test.
        List<String> command = new ArrayList<>(
                List.of("unshare", "-m", "-n", "-p", "--fork", "--kill-child", "--mount-proc", "sh", "-c"));
        command.add("ip link set lo up; status=0; \"$@\" || status=$?; cat /proc/net/snmp; exit $status");
        command.add("sh");
        command.addAll(List.of(prefix));
        command.addAll(
                List.of(PROGRAM.toString(), "--node", "one", "--state", state.toString(), "-c", file.toString()));
        return ProgramRun.of(directory, command);
    }
}
