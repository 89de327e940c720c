package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.RingOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a real daemon (1) and a node (2) admit the same users. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AccessIT {
    private static final int DAEMON = 1;
    private static final int NODE = 2;
    private static final String DENIED = "Denied connection attempt from 4321:4322";

    @TempDir
    static Path directory;

    private static NamespaceRing ring;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 1, 1, "--token", "2500", "--sched-rr", "no");
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private static ProgramRun run(int node, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(node));
        command.addAll(List.of(arguments));
        return ProgramRun.of(directory, command);
    }

    /** Runs a client as an unprivileged user. */
    private static ProgramRun runAsUnlistedUser(int node) throws IOException, InterruptedException {
        return run(
                node,
                "setpriv",
                "--reuid",
                "4321",
                "--regid",
                "4322",
                "--clear-groups",
                "corosync-cmapctl",
                "-g",
                "totem.version");
    }

    private static void administer(int node, String... arguments) throws IOException, InterruptedException {
        ProgramRun done = run(node, arguments);
        assertEquals(0, done.status(), () -> done.output() + done.errors());
    }

    private static long denials(int node) throws IOException, InterruptedException {
        return ring.log(node).lines().filter(line -> line.contains(DENIED)).count();
    }

    private static void assertRefused(String when) throws IOException, InterruptedException {
        ProgramRun daemon = runAsUnlistedUser(DAEMON);
        ProgramRun node = runAsUnlistedUser(NODE);
        assertEquals(daemon, node, when);
        assertTrue(node.errors().contains("error 11") || node.errors().contains("CS_ERR_ACCESS"), node::errors);
    }

    private static void assertAdmitted(String when) throws IOException, InterruptedException {
        ProgramRun daemon = runAsUnlistedUser(DAEMON);
        assertEquals(daemon, runAsUnlistedUser(NODE), when);
        assertEquals("totem.version (u32) = 2\n", daemon.output(), daemon::errors);
    }

    @Test
    @Order(1)
    void deniesAndLogsUnlistedUsers() throws Exception {
        assertRefused("without any rule");
        for (int node : new int[] {DAEMON, NODE}) {
            Await.until("node " + node + " logs it", () -> denials(node) > 0);
        }
    }

    @Test
    @Order(2)
    void admitsUserWhileUint8KeyIsOne() throws Exception {
        for (String key : List.of("uidgid.uid.4321", "uidgid.gid.4322")) {
            for (String value : List.of("u8 1", "u8 0", "u8 1", "-", "u32 1", "-", "u8 1", "-")) {
                for (int node : new int[] {DAEMON, NODE}) {
                    if (value.equals("-")) {
                        administer(node, "corosync-cmapctl", "-d", key);
                    } else {
                        administer(
                                node,
                                Stream.concat(Stream.of("corosync-cmapctl", "-s", key), Stream.of(value.split(" ")))
                                        .toArray(String[]::new));
                    }
                }
                if (value.equals("u8 1")) {
                    assertAdmitted(key + " " + value);
                } else {
                    assertRefused(key + " " + value);
                }
            }
        }
    }

    @Test
    @Order(3)
    void reloadAppliesRulesFromFiles() throws Exception {
        for (String rule : List.of("uid: 4321", "gid: 4322")) {
            for (int node : new int[] {DAEMON, NODE}) {
                administer(
                        node,
                        "sh",
                        "-c",
                        "mkdir -p /etc/corosync/uidgid.d && printf 'uidgid {\\n  " + rule
                                + "\\n}\\n' > /etc/corosync/uidgid.d/stranger");
            }
            administer(DAEMON, "corosync-cfgtool", "-R");
            Await.untilAsserted("both have followed the reload", () -> assertAdmitted(rule));
            for (int node : new int[] {DAEMON, NODE}) {
                administer(node, "rm", "/etc/corosync/uidgid.d/stranger");
            }
            administer(NODE, "corosync-cfgtool", "-R");
            Await.untilAsserted("both have followed the reload", () -> assertRefused("without " + rule));
        }
    }

    /** Access control must also apply while a ring is forming. */
    @Test
    @Order(4)
    void deniesUnlistedUsersWhileRingReforms() throws Exception {
        ring.cluster().run("pause", Integer.toString(DAEMON));
        int attempts = 0;
        try {
            do {
                ProgramRun refused = runAsUnlistedUser(NODE);
                assertTrue(!refused.output().contains("totem.version"), refused::output);
                attempts++;
            } while (!RingOutput.members(ring.node(NODE).shell("carousel:ring")).equals(List.of(NODE))
                    && attempts < 1000);
        } finally {
            ring.cluster().run("resume", Integer.toString(DAEMON));
        }
        assertTrue(attempts < 1000 && attempts > 5, "attempts while the ring formed: " + attempts);
        ring.awaitRing(DAEMON, NODE);
        assertRefused("afterwards");
        administer(NODE, "corosync-cmapctl", "-g", "totem.version");
    }

    /** Each client that was killed with the node leaves a few megabytes of shared memory (ipc-wire 14.3). */
    @Test
    @Order(5)
    void removesConnectionFilesOfKilledNodeOnRestart() throws Exception {
        List<String> command = new ArrayList<>(ring.cluster().inside(NODE));
        command.addAll(List.of("corosync-cmapctl", "-T", "runtime."));
        Process program = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String left = "qb-" + ring.node(NODE).pid() + "-" + program.pid() + "-";
        try {
            Await.until(
                    "the program is connected",
                    () -> run(NODE, "ls", "/dev/shm").output().contains(left));
        } finally {
            suspend(ring.node(NODE).pid()); // otherwise the node might notice the client's exit and clean up
            program.destroyForcibly().waitFor();
            ring.node(NODE).kill();
        }
        assertTrue(run(NODE, "ls", "/dev/shm").output().contains(left), "the program outlived the node");
        ring.start(NODE);
        ring.awaitRing(DAEMON, NODE);
        assertFalse(run(NODE, "ls", "/dev/shm").output().contains(left));
    }

    private static void suspend(long pid) throws IOException, InterruptedException {
        administer(NODE, "kill", "-STOP", Long.toString(pid));
        Path stat = Path.of("/proc", Long.toString(pid), "stat");
        Await.until(
                "process " + pid + " is stopped", () -> Files.readString(stat).matches("(?s).*\\) T .*"));
    }
}
