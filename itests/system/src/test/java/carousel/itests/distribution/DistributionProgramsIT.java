package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.TestLogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of the unpacked minimal distribution. The tests share one node, and must not change it. */
@Essential
class DistributionProgramsIT {
    @TempDir
    static Path directory;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        node = NodeProcess.startUnpacked(Path.of(System.getProperty("minimal.archive")), directory);
        Await.until("the shell listens", () -> Files.exists(node.state().resolve("shell.address")));
        Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
    }

    @AfterAll
    static void end() throws Exception {
        node.close();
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
    void stateIsDumpedOnRequest() throws Exception {
        Await.until("a ring is formed", () -> node.log().contains("ready to provide service"));
        Process kill =
                new ProcessBuilder("kill", "-USR2", "" + node.pid()).inheritIO().start();
        assertEquals(0, kill.waitFor());
        Await.until(
                "the ring and the services are reported",
                () -> node.log().contains("ring 1.") && node.log().contains("service engine 2: "));
        assertTrue(node.process().isAlive());
    }

    @Test
    void configurationIsCheckedWithoutANode() throws Exception {
        Path good = node.state().resolve("corosync.conf");
        assertEquals(
                List.of(
                        "0",
                        "note: failure detection is corosync (no quorum lease, no relaying), because the file has no"
                                + " totem.failure_detection, singleton or floating address.",
                        "Corosync Cluster Engine exiting normally"),
                check(good));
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
    void checkStartsJavaWithTheOptionsOfANode() throws Exception {
        Path etc = Files.createDirectories(directory.resolve("own-etc"));
        String[] check = {
            "-t",
            "--etc",
            etc.toString(),
            "-c",
            node.state().resolve("corosync.conf").toString()
        };
        Files.writeString(etc.resolve("jvm.options"), "-XX:+NoSuchOption\n");
        ProgramRun rejected = program(check);
        assertEquals(20, rejected.status(), rejected::toString);
        assertTrue(rejected.errors().contains("NoSuchOption"), rejected::toString);

        // The running node may be writing such a file, and a second JVM would rotate it.
        Path log = directory.resolve("gc.log");
        Files.writeString(etc.resolve("jvm.options"), "-Xlog:gc*:file=" + log + "\n");
        assertEquals(0, program(check).status());
        assertTrue(Files.notExists(log));
    }

    @Test
    void checkLoadsNativeCodeUnlessThereAreNoCClients() throws Exception {
        Path etc = Files.createDirectories(directory.resolve("arm-etc"));
        Files.writeString(etc.resolve("jvm.options"), "-Dos.arch=arm\n");
        List<String> check = List.of(
                Path.of(System.getProperty("full.dir"), "bin/carousel-check").toString(),
                "--etc=" + etc,
                node.state().resolve("corosync.conf").toString());
        ProgramRun rejected = ProgramRun.of(directory, check);
        assertEquals(20, rejected.status(), rejected::toString);
        assertTrue(rejected.errors().contains("does not load in Java"), rejected::toString);
        Files.writeString(etc.resolve("framework.properties"), "carousel.ipc.server=false\n");
        assertEquals(0, ProgramRun.of(directory, check).status());
    }

    @Test
    void acceptsCorosyncOptions() throws Exception {
        Path good = Files.writeString(
                directory.resolve("good.conf"),
                Files.readString(node.home().resolve("defaults/corosync.conf")).replace("${carousel.node}", "here"));
        ProgramRun check = program("-f", "-t", "-c", good.toString(), "--node", "here");
        assertEquals("Corosync Cluster Engine exiting normally\n", check.errors());
        assertEquals(0, check.status());
        Path unstartable = Files.writeString(
                directory.resolve("unstartable.conf"), Files.readString(good) + "system {\npriority: high\n}\n");
        ProgramRun lenient = program("-t", "-c", unstartable.toString(), "--node", "here");
        assertEquals(0, lenient.status(), lenient::errors);
        assertTrue(lenient.errors().contains("warning: a node would fail to start"), lenient::errors);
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
        assertEquals("carousel-node: invalid option -- 'Z' (see \"carousel-node --help\")\n", wrong.errors());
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
                .redirectOutput(TestLogs.add(output))
                .start();
        Await.exit("the check", check);
        List<String> lines = new ArrayList<>(Files.readAllLines(output));
        lines.add(0, Integer.toString(check.exitValue()));
        return lines;
    }

    @Test
    void watchExitsWhenItsReaderCloses() throws Exception {
        ProgramRun watch = ProgramRun.of(
                node.home(),
                List.of("sh", "-c", "bin/carousel-shell --state state --tool watch -- --interval 0.1 | head -n 1"));
        assertTrue(watch.output().startsWith("Cluster carousel, node 1 "), watch::toString);
    }

    @Test
    void carouselScriptDispatchesCommands() throws Exception {
        String program = node.home().resolve("bin/carousel").toString();
        String state = "--state=" + node.state();
        ProgramRun status = ProgramRun.of(directory, List.of(program, "status", state));
        assertEquals(0, status.status(), status::toString);
        assertTrue(status.output().contains("OPERATIONAL"), status::toString);
        ProgramRun json = ProgramRun.of(directory, List.of(program, "status", state, "--json"));
        assertEquals(0, json.status(), json::toString);
        assertTrue(json.output().startsWith("{"), json::toString);
        ProgramRun votes = ProgramRun.of(directory, List.of(program, "quorumtool", state, "-s"));
        assertTrue(votes.output().contains("Quorate:          Yes"), votes::toString);
        ProgramRun absent = ProgramRun.of(directory, List.of(program, "ring", "--state", directory.toString()));
        assertEquals(3, absent.status(), absent::toString);
        ProgramRun unknown = ProgramRun.of(directory, List.of(program, "rink"));
        assertEquals(2, unknown.status(), unknown::toString);
        assertTrue(unknown.errors().contains("unknown command \"rink\""), unknown::toString);
    }
}
