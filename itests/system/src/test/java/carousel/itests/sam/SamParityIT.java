package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the same application with libsam on a daemon and with the Java client on a node. {@code corosync-cmapctl} must
 * see the same keys and states in the same order.
 */
class SamParityIT {
    private static final int DAEMON = 1;
    private static final int NODE = 2;
    private static final Pattern EVENT =
            Pattern.compile("(create|modify|delete)> resources\\.process\\.(\\d+)\\.(\\w+) .*= (.*)");

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static Clients clients;
    private static Path program;
    private static String configuration;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 1, 1, "--token", "3000", "--sched-rr", "no");
        clients = new Clients(ring, directory);
        program = directory.resolve("sampeer");
        Path sources = Path.of(System.getProperty("native.dir"));
        build(
                "cc",
                "-O2",
                "-Wall",
                "-o",
                program.toString(),
                sources.resolve("sampeer.c").toString(),
                "-lsam");
        Path client = ClientLibrary.copyTo(directory);
        String javac = Path.of(System.getProperty("java.home"), "bin/javac").toString();
        build(
                javac,
                "-J-XX:TieredStopAtLevel=1",
                "-cp",
                client.toString(),
                "-d",
                directory.toString(),
                sources.resolve("SamPeer.java").toString());
        configuration = Files.readString(ring.configuration(NODE));
    }

    private static void build(String... command) throws IOException, InterruptedException {
        assertEquals(new ProgramRun(0, "", ""), ProgramRun.of(directory, List.of(command)));
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    /** The next test must find no keys. */
    @AfterEach
    void removeApplication() throws IOException, InterruptedException {
        configure("");
        Await.untilAsserted(
                "the application is gone",
                () -> assertEquals("There are no applications.", ring.node(NODE).shell("carousel:sam")));
    }

    /** The key changes of one application, without the updates of {@code last_updated}. */
    private static List<String> events(String log) {
        List<String> events = new ArrayList<>();
        Matcher matcher = EVENT.matcher(log);
        String process = "";
        while (matcher.find()) {
            String key = matcher.group(3);
            boolean isTime = key.equals("last_updated");
            if (isTime && matcher.group(1).equals("modify")) {
                continue;
            }
            process = process.isEmpty() ? matcher.group(2) : process;
            String which = matcher.group(2).equals(process) ? "" : "another process: ";
            events.add(which + matcher.group(1) + " " + key + (isTime ? "" : " " + matcher.group(4)));
        }
        return events;
    }

    /** Runs an application. */
    private interface Scenario {
        void play(BackgroundRun tracker) throws Exception;
    }

    /** Returns the key changes that a Corosync client sees until the application has exited. */
    private static List<String> watch(int node, Scenario scenario) throws Exception {
        try (BackgroundRun tracker =
                clients.begin(node, "stdbuf", "-oL", "corosync-cmapctl", "-T", "resources.process.")) {
            tracker.awaitText("to finish");
            scenario.play(tracker);
            Await.until("the application has ended", () -> {
                List<String> events = events(tracker.output());
                String last = events.isEmpty() ? "" : events.get(events.size() - 1);
                if (!last.startsWith("delete state") && !last.equals("modify state failed")) {
                    throw new IllegalStateException(events.toString());
                }
                return true;
            });
            return events(tracker.output());
        }
    }

    private static void configure(String application) throws IOException {
        Files.writeString(ring.configuration(NODE), configuration + application);
        ring.node(NODE).shell("carousel:reload");
    }

    private static void runAtNode(String action, int policy, String recovery, String quorum) throws IOException {
        configure("""
                sam {
                	application {
                		name: peer-%s-%d
                		class: SamPeer
                		arguments: %s
                		class_path: %s
                		java_options: -Xshare:auto -XX:TieredStopAtLevel=1
                		health: heartbeat
                		interval: 4000
                		recovery: %s
                		quorum: %s
                		cmap: yes
                	}
                }
                """.formatted(action, policy, action, directory, recovery, quorum));
    }

    @ParameterizedTest
    @CsvSource({
        "kill, 18, restart, no",
        "exit, 18, restart, no",
        "hang, 18, restart, no",
        "fail, 18, restart, no",
        "kill, 26, restart, yes",
        "exit, 17, quit, no",
        "kill, 17, quit, no"
    })
    void keysAndStatesComeInTheSameOrder(String action, int policy, String recovery, String quorum) throws Exception {
        List<String> atDaemon =
                watch(DAEMON, tracker -> clients.run(DAEMON, program.toString(), Integer.toString(policy), action));
        List<String> atNode = watch(NODE, tracker -> runAtNode(action, policy, recovery, quorum));
        assertTrue(atDaemon.contains("modify state running"), atDaemon.toString());
        assertEquals(atDaemon, atNode);
    }

    @Test
    void keysFollowQuorumAsWithLibsam() throws Exception {
        List<String> atDaemon = watch(DAEMON, tracker -> {
            try (BackgroundRun application = clients.begin(DAEMON, program.toString(), "26", "none")) {
                loseQuorumAndRegainIt(tracker);
                assertEquals(new ProgramRun(7, "", ""), application.end());
            }
        });
        List<String> atNode = watch(NODE, tracker -> {
            runAtNode("none", 26, "restart", "yes");
            loseQuorumAndRegainIt(tracker);
        });
        assertEquals(2, Collections.frequency(atDaemon, "modify state running"), atDaemon.toString());
        assertEquals(atDaemon, atNode);
    }

    private static void loseQuorumAndRegainIt(BackgroundRun tracker) throws Exception {
        awaitLast(tracker, "modify state running");
        try {
            ring.cluster().run("partition", "1", "2");
            awaitLast(tracker, "modify state waiting for quorum");
        } finally {
            ring.cluster().run("heal");
        }
        ring.awaitRing(DAEMON, NODE);
    }

    private static void awaitLast(BackgroundRun tracker, String event) throws InterruptedException {
        Await.untilAsserted(event, () -> {
            List<String> events = events(tracker.output());
            assertEquals(event, events.isEmpty() ? "" : events.get(events.size() - 1));
        });
    }
}
