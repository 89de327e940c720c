package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.PlanFormatException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the faults that could make two partitions quorate. The simulator checks V-1 to V-3 throughout. */
class LeaseTest {
    /** Corosync's token and consensus timeouts for three nodes, less the time for which a node holds the token. */
    private static final long COROSYNC_MILLIS = 3650 + 4380 - 870;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at 20 reject 3",
                "at 20 reject 3 drop-outgoing",
                "links 2; at 20 unplug 3 link 0; at 20 reject 3 link 1 drop-outgoing",
                "at 20 pause 3 8000 ms; at 20 partition 3",
                "at 0 drift 1 +10%; at 0 drift 2 +10%; at 0 drift 3 -10%; at 20 partition 3"
            })
    void isolatedNodeLosesQuorumBeforeTheOthersFormTheirRing(String fault) throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 30; " + fault);

        long ringMillis = run.ringMillis(0, 1, 2);
        assertEquals(List.of(3), run.nodesThatLostQuorum());
        assertTrue(run.lossMillis(3) <= ringMillis + 10, run::toString);
        assertTrue(ringMillis >= 23_000 && ringMillis <= 25_000, run::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set failure_detection tolerant; at 0 drift 1 +10%; at 0 drift 2 +10%; at 0 drift 3 -10%",
                "at 0 detection 3 tolerant",
                "set failure_detection tolerant; at 0 detection 3 adaptive",
                "set failure_detection tolerant; at 21 detection 1 adaptive; at 21 detection 2 adaptive",
                "at 19 detection 1 tolerant; at 19 detection 2 tolerant; at 19 detection 3 tolerant"
            })
    void pausedNodeLosesQuorumFirstWithTolerantOrDifferentTimes(String times) throws PlanFormatException {
        LinkRun run = LinkRun.of(times + "; seconds 36; at 20 partition 3; at 20 pause 3 15000 ms");

        assertEquals(List.of(3), run.nodesThatLostQuorum());
        assertTrue(run.lossMillis(3) <= run.ringMillis(0, 1, 2) + 10, run::toString);
    }

    /** Only node 1 has promised anything since second 20, and it has forgotten that. */
    @Test
    void nodeThatRestartsWithShorterTimesDoesNotEndALongerLeaseEarly() throws PlanFormatException {
        LinkRun run = LinkRun.of(
                "set failure_detection tolerant; seconds 40; at 20 pause 2 5000 ms; at 20 separate 2 | 3;"
                        + " at 24.9 partition 3; at 24.9 pause 3 14000 ms; at 25 detection 1 adaptive; at 25 restart 1");

        assertTrue(run.lossMillis(3) <= run.ringMillis(0, 1, 2), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "suspend", "freeze"})
    void stopOfTheWholeClusterNotifiesNoLoss(String stop) throws PlanFormatException {
        LinkRun run =
                LinkRun.of("seconds 40; at 20 X 1 15000 ms; at 20 X 2 15000 ms; at 20 X 3 15000 ms".replace("X", stop));

        assertEquals(List.of(), run.nodesNotifiedOfALoss());
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspend 3 8000 ms", "freeze 3 8000 ms", "freeze 3 8000 ms; at 21 partition 3"})
    void nodeWhoseClockStoppedReportsThatItWasEvicted(String stop) throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 35; at 20 " + stop);

        assertEquals(List.of(3), run.nodesNotifiedOfALoss());
    }

    @ParameterizedTest
    @ValueSource(strings = {"adaptive", "tolerant"})
    void failureDuringAQuarantineCostsTheRemainingNodeNoQuorum(String times) throws PlanFormatException {
        LinkRun run = LinkRun.of("set failure_detection " + times + "; set quarantine_time 60000; seconds 80;"
                + " at 20 partition 3; at 32 heal; at 42 partition 3; at 54 heal; at 62 poweroff 2");

        assertEquals(List.of(3), List.copyOf(run.quarantined().keySet()));
        assertTrue(run.ringMillis(62_000, 1, 3) < 75_000, run::toString);
        assertFalse(run.nodesThatLostQuorum().contains(1), run::toString);
    }

    @Test
    void firewallOnOneOfTwoLinksChangesNothing() throws PlanFormatException {
        LinkRun run = LinkRun.of("links 2; seconds 30; at 20 reject 3 link 0 drop-outgoing");

        assertEquals(List.of(), run.nodesThatLostQuorum());
        assertFalse(run.hadRingChange(), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"daemons 3", "daemons 2 3", "older 1; daemons 3"})
    void mixedRingWaitsForCorosyncsTimeoutsDespiteAFirewall(String others) throws PlanFormatException {
        LinkRun run = LinkRun.of(others + "; seconds 35; at 20 reject 3 drop-outgoing");

        assertTrue(run.ringMillis(0, 1, 2) >= 20_000 + COROSYNC_MILLIS, run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"older 1", "older 3"})
    void leaseCoversARingWithThePreviousRelease(String older) throws PlanFormatException {
        LinkRun run = LinkRun.of(older + "; seconds 30; at 20 reject 3 drop-outgoing");

        assertTrue(run.lossMillis(3) <= run.ringMillis(0, 1, 2) + 10, run::toString);
        assertTrue(run.ringMillis(0, 1, 2) < 20_000 + COROSYNC_MILLIS, run::toString);
    }

    @Test
    void mergeDoesNotShortenTheEvictionOfAnotherNode() throws PlanFormatException {
        LinkRun run = LinkRun.of("set token 10000; set consensus 12000; seconds 100; at 20 partition 3; at 60 heal;"
                + " at 60 partition 1");

        assertTrue(run.lossMillis(1) <= run.ringMillis(60_000, 2, 3) + 10, run::toString);
    }

    /** The restarted nodes have forgotten their promises to node 3. */
    @Test
    void restartedMajorityWaitsForTheLeaseOfAnIsolatedNode() throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 30; at 20 partition 3; at 20.1 restart 1; at 20.1 restart 2");

        assertTrue(run.lossMillis(3) <= run.ringMillis(0, 1, 2), run::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            votes 1=3|1|[2, 3]
            votes 1=2 2=0|1|[2, 3]
            votes 3=0|3|[3]
            votes 3=0|2|[1, 2, 3]
            """)
    void votesDecideWhichSideStaysQuorate(String votes, int isolated, String losers) throws PlanFormatException {
        LinkRun run = LinkRun.of(votes + "; seconds 28; at 20 partition " + isolated);

        assertEquals(losers, run.nodesThatLostQuorum().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at 20 leave 3; at 22 leave 2",
                "at 20 leave 2; at 22 leave 3",
                "at 20 leave 3; at 21 leave 2; at 22 leave 1; at 25 start 1",
                "at 20 leave 3; at 21 leave 2; at 22 start 2; at 24 leave 2"
            })
    void cleanRestartDoesNotWaitForANodeThatHasLeftCleanly(String stops) throws PlanFormatException {
        LinkRun run = LinkRun.of("set failure_detection tolerant; seconds 38; " + stops + "; at 25 start 2");

        assertTrue(run.ringMillis(25_000, 1, 2) < 27_000, run::toString);
    }

    @Test
    void crashedNodeJoinsAMajorityOfNewProcessesWithoutAWait() throws PlanFormatException {
        LinkRun run =
                LinkRun.of("nodes 5; set failure_detection tolerant; seconds 55; at 20 poweroff 4; at 20 poweroff 5;"
                        + " at 36 leave 3; at 37 start 3; at 40 start 4");

        assertTrue(run.ringMillis(40_000, 1, 2, 3, 4) < 43_000, run::toString);
    }
}
