package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Checks that clients see the same shutdown vote on a real daemon (1) and on a node (2). */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShutdownVoteIT {
    private static final int DAEMON = 1;
    private static final int NODE = 2;

    /** Corosync's status codes, as votepeer prints them. */
    private static final String OK = ": 1\n";

    private static final String BUSY = ": 10\n";
    private static final String NOTHING_YET = ": -1\n";

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static Path votePeer;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1).or(CorosyncCluster::missingLibraries);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        votePeer = CorosyncCluster.buildVotePeer(directory);
        ring = new NamespaceRing(directory, 1, 1, "--sched-rr", "no");
        for (int node : new int[] {DAEMON, NODE}) {
            run(node, "corosync-cmapctl", "-s", "cfg.shutdown_timeout", "u32", "2000");
        }
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private static String run(int node, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(node));
        command.addAll(List.of(arguments));
        ProgramRun run = ProgramRun.of(directory, command);
        assertEquals("", run.errors());
        assertEquals(0, run.status());
        return run.output();
    }

    /** Returns votepeer's output on the node, after checking that it is the same on the daemon. */
    private static String vote(String... commands) throws IOException, InterruptedException {
        String[] arguments = new String[commands.length + 1];
        arguments[0] = votePeer.toString();
        System.arraycopy(commands, 0, arguments, 1, commands.length);
        String daemon = run(DAEMON, arguments);
        assertEquals(daemon, run(NODE, arguments));
        return daemon;
    }

    private static void assertPrints(String output, String line) {
        assertTrue(("\n" + output).contains("\n" + line), output);
    }

    @Test
    @Order(1)
    void includesLateClientAndAwaitsAllVotes() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "track 3",
                "seen 3 2000",
                "reply 1 no",
                "result 1 300",
                "reply 3 yes",
                "reply 2 yes",
                "result 1 2000",
                "seen 3 200");
        assertPrints(printed, "seen 3 2000: 0\n");
        assertPrints(printed, "result 1 300" + NOTHING_YET);
        assertPrints(printed, "result 1 2000" + BUSY);
    }

    @Test
    @Order(2)
    void rejectsSecondRequestAndCancelsRequestOfDeadClient() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "ask 2 0",
                "result 2 1000",
                "kill 1",
                "seen 1 300",
                "reply 1 yes",
                "reply 2 yes",
                "ask 3 0",
                "seen 1 2000",
                "seen 2 2000",
                "reply 2 yes",
                "result 3 300",
                "reply 1 no",
                "result 3 1000");
        assertPrints(printed, "result 2 1000: 14\n");
        assertPrints(printed, "seen 1 2000: 0\n");
        assertPrints(printed, "result 3 1000" + BUSY);
    }

    @Test
    @Order(3)
    void keepsVetoOfExitedClient() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "reply 1 no",
                "leave 1",
                "seen 2 300",
                "reply 2 yes",
                "result 1 1000");
        assertPrints(printed, "result 1 1000" + BUSY);
    }

    @Test
    @Order(4)
    void withdrawsVetoOnTrackStopAndAsksAgainOnTrack() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "reply 1 no",
                "untrack 1",
                "track 1",
                "seen 1 1000",
                "reply 1 yes",
                "result 1 300",
                "reply 2 no",
                "result 1 1000");
        assertPrints(printed, "seen 1 1000: 0\n");
        assertPrints(printed, "result 1 300" + NOTHING_YET);
        assertPrints(printed, "result 1 1000" + BUSY);
    }

    @Test
    @Order(5)
    void notifiesOnlyRequesterOfTimeout() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "reply 2 yes",
                "result 1 5000",
                "seen 1 300",
                "seen 2 200");
        assertPrints(printed, "result 1 5000" + BUSY);
        assertPrints(printed, "seen 1 300" + NOTHING_YET);
        String tracks = vote("track 1", "track 2", "asktracker 1 0", "seen 2 200", "seen 1 200");
        assertPrints(tracks, "asktracker 1 0" + BUSY);
        assertPrints(tracks, "seen 1 200: 0\n");
    }

    /** Runs last, because it stops both. */
    @Test
    @Order(6)
    void shutsDownWhenNoVoterRemains() throws Exception {
        String printed = vote(
                "track 1",
                "track 2",
                "track 3",
                "ask 1 0",
                "seen 1 2000",
                "seen 2 2000",
                "seen 3 2000",
                "reply 2 no",
                "untrack 2",
                "leave 1",
                "result 1 300",
                "reply 3 yes",
                "result 1 2000");
        assertPrints(printed, "result 1 300" + NOTHING_YET);
        assertPrints(printed, "result 1 2000" + OK);
        assertEquals(0, ring.node(NODE).awaitExit());
    }
}
