package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import carousel.itests.fixture.ProgramRun;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The archive of the minimal distribution, unpacked somewhere else and run as its user would. */
@Essential
@Timeout(120)
class DistributionIT {
    private static final Pattern LOG_LINE = Pattern.compile(
            "[A-Z][a-z]{2} \\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} (crit   |error  |warning|notice |info   |debug  ) \\[.{6,}] .*");

    @TempDir
    Path directory;

    private NodeProcess node;

    @BeforeEach
    void start() throws Exception {
        node = NodeProcess.startUnpacked(Path.of(System.getProperty("minimal.archive")), directory);
        node.await("the shell listens", () -> Files.exists(node.state().resolve("shell.address")));
    }

    @AfterEach
    void end() throws Exception {
        node.close();
    }

    @Test
    void everyBundleIsActiveAndTheNodeReady() throws Exception {
        node.await("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        node.await("all bundles are up", () -> node.log().contains("framework up"));
        node.shell("providers"); // starts the bundles that wait until they are needed
        List<String> idle = node.shell("lb -s")
                .lines()
                .filter(line -> line.matches("\\s*\\d+\\|.*") && !line.contains("Active"))
                .filter(line -> !line.contains("native-epoll")) // a fragment, which has nothing to start
                .toList();
        assertEquals(List.of(), idle);
    }

    @Test
    void logsInCorosyncFormat() throws Exception {
        node.await("all bundles are up", () -> node.log().contains("framework up"));
        assertEquals(0, terminate(), node::log);
        for (String written : node.log().lines().toList()) {
            assertTrue(LOG_LINE.matcher(written).matches(), written);
        }
        assertEquals(node.log(), Files.readString(node.state().resolve("carousel.log")));
    }

    @Test
    void deploysUpdatesAndRemovesBundleWithItsFile() throws Exception {
        Path jar = node.home().resolve("deploy/probe.jar");
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(jar, "1.0.0", markerFile);
        node.await("it is started", () -> Files.readString(markerFile).equals("1.0.0"));
        ProbeBundle.drop(jar, "1.0.1", markerFile);
        node.await("it is replaced", () -> Files.readString(markerFile).equals("1.0.1"));
        Files.delete(jar);
        node.await("it is uninstalled", () -> !node.shell("lb -s").contains(ProbeBundle.NAME));
        assertFalse(Files.exists(markerFile), "stopped before it was uninstalled");
    }

    @Test
    void brokenJarIsReportedOnceAndHarmsNothing() throws Exception {
        node.await("all bundles are up", () -> node.log().contains("framework up"));
        String before = node.shell("lb");
        Files.writeString(node.home().resolve("deploy/broken.jar"), "this is not a jar");
        node.await("it is reported", () -> node.log().contains("broken.jar"));
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(node.home().resolve("deploy/probe.jar"), "1.0.0", markerFile);
        node.await("hot deployment continues", () -> Files.exists(markerFile));
        Files.delete(node.home().resolve("deploy/probe.jar"));
        node.await("more polls go by", () -> !Files.exists(markerFile));
        assertEquals(
                1,
                node.log().lines().filter(text -> text.contains("broken.jar")).count(),
                node::log);
        node.await("all else is as before", () -> before.equals(node.shell("lb"))); // the file goes before its bundle
    }

    @Test
    void rejectsSecondNodeWithSameStateDirectory() throws Exception {
        NodeProcess second = node.startAnother();
        assertEquals(18, second.awaitExit(), second::log);
        assertTrue(second.log().contains("process " + node.pid()), second::log);
        assertTrue(second.log().contains("error   [MAIN  ] Another Corosync instance is already running"), second::log);
        assertTrue(
                second.log()
                        .contains(
                                "error   [MAIN  ] Corosync Cluster Engine exiting with status 18 at StateDirectory.java:"),
                second::log);
        assertTrue(node.shell("lb").contains("Active"), "the first node still runs");
    }

    @Test
    void stopsCleanlyOnSigterm() throws Exception {
        assertEquals(0, terminate(), node::log);
        for (String name : List.of("pid", "ready", "shell.address")) {
            assertFalse(Files.exists(node.state().resolve(name)), name);
        }
        try (FileChannel channel = FileChannel.open(node.state().resolve("lock"), StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            assertTrue(lock != null && lock.isValid(), "the lock is free");
        }
    }

    @Test
    void logsShutdownInCorosyncWording() throws Exception {
        node.await(
                "the start is over",
                () -> node.log().contains("ready to provide service")
                        && node.log().contains("framework up with"));
        assertEquals(0, terminate(), node::log);
        List<String> last = node.log()
                .lines()
                .map(line -> line.substring(line.indexOf('.') + 5)) // after the timestamp
                .dropWhile(line -> !line.contains("shut down"))
                .filter(line -> line.contains("[MAIN  ]") || line.contains("[SERV  ]"))
                .toList();
        assertEquals("notice  [MAIN  ] Node was shut down by a signal", last.get(0));
        assertEquals("notice  [SERV  ] Unloading all Corosync service engines.", last.get(1));
        assertTrue(last.get(2).startsWith("notice  [SERV  ] Service engine unloaded: "), node::log);
        assertEquals("notice  [MAIN  ] Corosync Cluster Engine exiting normally", last.get(last.size() - 1));
    }

    @Test
    void stateIsDumpedOnRequest() throws Exception {
        node.await("a ring is formed", () -> node.log().contains("ready to provide service"));
        Process kill =
                new ProcessBuilder("kill", "-USR2", "" + node.pid()).inheritIO().start();
        assertEquals(0, kill.waitFor());
        node.await(
                "the ring and the services are reported",
                () -> node.log().contains("ring 1.") && node.log().contains("service engine 2: "));
        assertTrue(node.process().isAlive());
    }

    @Test
    void exitsWithItsParent() throws Exception {
        node.process().getOutputStream().close();
        assertEquals(0, node.awaitExit(), node::log);
    }

    @Test
    void configurationIsCheckedWithoutANode() throws Exception {
        Path good = node.state().resolve("corosync.conf");
        node.await("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        assertEquals(List.of("0", "Corosync Cluster Engine exiting normally"), check(good));
        Path bad = Files.writeString(directory.resolve("bad.conf"), "totem {\nversion: 2\ntoken: x\nhold: y\n");
        assertEquals(
                List.of(
                        "8",
                        "parser error: " + bad
                                + ":3: Value of key \"totem.token\" is expected to be integer in range (0..4294967295), but"
                                + " \"x\" was given",
                        "parser error: " + bad
                                + ":4: Value of key \"totem.hold\" is expected to be integer in range (0..4294967295), but"
                                + " \"y\" was given",
                        "parser error: " + bad + ":4: Missing closing brace",
                        "Corosync Cluster Engine exiting with status 8 at " + bad + ":3."),
                check(bad));
    }

    @Test
    void acceptsCorosyncOptions() throws Exception {
        Path good = Files.writeString(
                directory.resolve("good.conf"),
                Files.readString(node.home().resolve("defaults/corosync.conf")).replace("${carousel.node}", "here"));
        ProgramRun check = program("-f", "-t", "-c", good.toString(), "--node", "here");
        assertEquals("Corosync Cluster Engine exiting normally\n", check.errors());
        assertEquals(0, check.status());
        Path bad = Files.writeString(directory.resolve("bad.conf"), "totem {\n");
        ProgramRun refused = program("-c", bad.toString(), "-t");
        assertEquals(8, refused.status(), refused::errors);
        assertTrue(
                refused.errors().startsWith("parser error: " + bad + ":1: Missing closing brace\n"), refused::errors);
        assertEquals(1, program("-t", "--foo").status());
        ProgramRun version = program("-v");
        assertEquals(0, version.status());
        assertTrue(version.output().startsWith("Carousel "), version::output);
        ProgramRun wrong = program("-Z");
        assertEquals(1, wrong.status());
        assertEquals("carousel-node: unknown option \"-Z\" (see \"carousel-node --help\")\n", wrong.errors());
    }

    private ProgramRun program(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(node.home().resolve("bin/carousel-node").toString()));
        command.addAll(List.of(arguments));
        return ProgramRun.of(directory, command);
    }

    /** Returns the exit status and output of the check. */
    private List<String> check(Path file) throws Exception {
        Path output = directory.resolve("said");
        Process check = new ProcessBuilder(
                        node.home().resolve("bin/carousel-check").toString(), file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(check.waitFor(30, TimeUnit.SECONDS), "the check does not end");
        List<String> lines = new ArrayList<>(Files.readAllLines(output));
        lines.add(0, Integer.toString(check.exitValue()));
        return lines;
    }

    @Test
    void watchExitsWhenItsReaderCloses() throws Exception {
        node.await("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        ProgramRun watch = ProgramRun.of(
                node.home(),
                List.of("sh", "-c", "bin/carousel-shell --state state --tool watch -- --interval 0.1 | head -n 1"));
        assertTrue(watch.output().startsWith("Cluster carousel, node 1 "), watch::toString);
    }

    @Test
    void carouselScriptDispatchesCommands() throws Exception {
        node.await("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        String program = node.home().resolve("bin/carousel").toString();
        String state = "--state=" + node.state();
        ProgramRun status = ProgramRun.of(directory, List.of(program, "status", state));
        assertEquals(0, status.status(), status::toString);
        assertTrue(status.output().contains("OPERATIONAL"), status::toString);
        ProgramRun named = ProgramRun.of(directory, List.of(program, "status", state, "default", "--json"));
        assertEquals(0, named.status(), named::toString);
        assertTrue(named.output().startsWith("{"), named::toString);
        assertTrue(named.errors().contains("ignores the argument \"default\""), named::toString);
        ProgramRun votes = ProgramRun.of(directory, List.of(program, "quorumtool", state, "-s"));
        assertTrue(votes.output().contains("Quorate:          Yes"), votes::toString);
        ProgramRun absent = ProgramRun.of(directory, List.of(program, "ring", "--state", directory.toString()));
        assertEquals(3, absent.status(), absent::toString);
        ProgramRun unknown = ProgramRun.of(directory, List.of(program, "rink"));
        assertEquals(2, unknown.status(), unknown::toString);
        assertTrue(unknown.errors().contains("unknown command \"rink\""), unknown::toString);
    }

    /** Sends only the signal. {@code Process.destroy} would also close standard input, which stops the node too. */
    private int terminate() throws InterruptedException {
        node.process().toHandle().destroy();
        return node.awaitExit();
    }
}
