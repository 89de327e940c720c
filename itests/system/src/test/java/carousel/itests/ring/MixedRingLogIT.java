package carousel.itests.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.RingLog;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the logs of a Carousel node (3) and a daemon (1) while another daemon (2) joins and leaves their ring. */
@Alone
@Soak.Corosync
class MixedRingLogIT {
    /** A link failure before this time would cause a ring change; see {@link ThreeNamespacesIT}. */
    private static final Duration LINK_SETTLING_TIME = Duration.ofSeconds(10);

    /** Used for events whose log lines are all compared. */
    private static final String NOTHING = "";

    /**
     * Used when both links of a node fail together. libknet's "best link" line then depends on timing, and may appear
     * for a node that has no link left.
     */
    private static final String BEST_LINK = ".*best link: .*";

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private RingLog log;

    /** Starts three of the four configured nodes, so that one failure costs quorum. */
    @BeforeEach
    void form() throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        // Adaptive failure detection logs additional lines, and reacts to a failed link before the daemon does.
        ring = new NamespaceRing(
                directory,
                2,
                1,
                "--links",
                "2",
                "--token",
                "2000",
                "--nodes",
                "4",
                "--slots",
                "3,4",
                "--set",
                "totem.failure_detection=corosync");
    }

    @AfterEach
    void stopAll() throws Exception {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void logsSameLinesAsDaemon() throws Exception {
        long formedNanos = System.nanoTime();
        awaitMtuDiscovery(1, 2, 3);
        awaitMtuDiscovery(3, 1, 2);
        log = new RingLog(ring, 1, 3);
        linkIsCutAndHealed(1); // carries no traffic
        Await.until("the links are settled", () -> System.nanoTime() - formedNanos > LINK_SETTLING_TIME.toNanos());
        linkIsCutAndHealed(0);
        nodeDiesAndReturns();
        ringIsCutAndHealed();
        daemonStops();
        carouselNodeStops();
    }

    /** The last log line for a link that comes up for the first time. */
    private void awaitMtuDiscovery(int node, int... others) throws InterruptedException {
        for (int other : others) {
            for (int link = 0; link < 2; link++) {
                String line = "PMTUD link change for host: " + other + " link: " + link + " from";
                Await.until(
                        "node " + node + " logs: " + line,
                        () -> ring.logFile(node).contains(line));
            }
        }
    }

    private void linkIsCutAndHealed(int link) throws Exception {
        ring.cluster().run("link", "2", Integer.toString(link), "down");
        log.assertSame(
                NOTHING,
                "info    [KNET  ] link: host: 2 link: " + link + " is down",
                "info    [KNET  ] host: host: 2 (passive) best link: " + (link == 0 ? 1 : 0) + " (pri: 1)");
        ring.cluster().run("heal");
        log.assertSame(
                NOTHING,
                "info    [KNET  ] rx: host: 2 link: " + link + " is up",
                "info    [KNET  ] link: Resetting MTU for link " + link + " because host 2 joined",
                "info    [KNET  ] host: host: 2 (passive) best link: 0 (pri: 1)");
    }

    private void nodeDiesAndReturns() throws Exception {
        ring.kill(2);
        ring.awaitRing(1, 3);
        log.assertSame(
                BEST_LINK,
                "info    [KNET  ] link: host: 2 link: 0 is down",
                "info    [KNET  ] link: host: 2 link: 1 is down",
                "warning [KNET  ] host: host: 2 has no active links",
                "notice  [TOTEM ] A new membership (R) was formed. Members left: 2",
                "notice  [TOTEM ] Failed to receive the leave message. failed: 2",
                "notice  [QUORUM] Sync members[2]: 1 3",
                "notice  [QUORUM] Sync left[1]: 2",
                "notice  [QUORUM] This node is within the non-primary component and will NOT provide any services.",
                "notice  [QUORUM] Members[2]: 1 3",
                "notice  [MAIN  ] Completed service synchronization, ready to provide service.");
        ring.start(2);
        ring.awaitRing(1, 2, 3);
        assertNodeTwoJoined();
    }

    private void assertNodeTwoJoined() throws Exception {
        // libknet may process a node before it has registered the node's first link
        log.allowOnFirstNode(".*has no active links");
        log.assertSame(
                BEST_LINK,
                "info    [KNET  ] rx: host: 2 link: 0 is up",
                "info    [KNET  ] rx: host: 2 link: 1 is up",
                "notice  [TOTEM ] A new membership (R) was formed. Members joined: 2",
                "notice  [QUORUM] Sync members[3]: 1 2 3",
                "notice  [QUORUM] Sync joined[1]: 2",
                "notice  [QUORUM] This node is within the primary component and will provide service.",
                "notice  [QUORUM] Members[3]: 1 2 3",
                "notice  [MAIN  ] Completed service synchronization, ready to provide service.");
    }

    /** No process exits, so the failure is detected by the token timeout. */
    private void ringIsCutAndHealed() throws Exception {
        ring.cluster().run("partition", "1,3", "2");
        ring.awaitRing(1, 3);
        ring.awaitRing(2);
        log.assertSame(
                BEST_LINK,
                "warning [KNET  ] host: host: 2 has no active links",
                "notice  [TOTEM ] Token has not been received in N ms ",
                "notice  [TOTEM ] A new membership (R) was formed. Members left: 2",
                "notice  [TOTEM ] Failed to receive the leave message. failed: 2");
        ring.cluster().run("heal");
        ring.awaitRing(1, 2, 3);
        assertNodeTwoJoined();
    }

    private void daemonStops() throws Exception {
        preventPreemption(ring.cluster().run("env", "2").replaceAll("(?s).* PID=(\\d+).*", "$1"));
        ring.cluster().run("stop", "2");
        ring.awaitRing(1, 3);
        assertLeftCleanly(log, 2);
        ring.start(2);
        ring.awaitRing(1, 2, 3);
        assertNodeTwoJoined();
    }

    private void carouselNodeStops() throws Exception {
        RingLog daemons = new RingLog(ring, 1, 2);
        preventPreemption(Files.readString(ring.node(3).state().resolve("pid")).strip());
        assertEquals(0, ring.node(3).stop(), () -> ring.node(3).log());
        ring.awaitRing(1, 2);
        assertLeftCleanly(daemons, 3);
    }

    /**
     * Gives a node that is about to leave a real-time priority, as nodes have by default. It sends its leave message to
     * one member after the other. On a shared CPU, the first receiver could otherwise preempt it and form the next ring
     * before the second one has the message.
     */
    private void preventPreemption(String pid) throws Exception {
        // chrt fails if one of the threads has just ended.
        Await.until("process " + pid + " has a real-time priority", () -> {
            List<String> command = List.of("chrt", "--rr", "--all-tasks", "--pid", "1", pid);
            return ProgramRun.of(directory, command).status() == 0;
        });
    }

    private static void assertLeftCleanly(RingLog log, int node) throws Exception {
        Set<String> logged = log.assertSame(
                BEST_LINK,
                "warning [KNET  ] host: host: " + node + " has no active links",
                "notice  [TOTEM ] A new membership (R) was formed. Members left: " + node,
                "notice  [QUORUM] Sync left[1]: " + node,
                "notice  [MAIN  ] Completed service synchronization, ready to provide service.");
        assertTrue(
                logged.stream().noneMatch(line -> line.contains("Failed to receive the leave message")),
                logged::toString);
    }
}
