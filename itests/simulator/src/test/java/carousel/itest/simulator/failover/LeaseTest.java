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

/** Runs the faults that could make two partitions quorate. The simulator checks V-1 and V-2 throughout. */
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
                "at 0 drift 1 +1%; at 0 drift 2 +1%; at 0 drift 3 -1%; at 20 partition 3"
            })
    void isolatedNodeLosesQuorumBeforeTheOthersFormTheirRing(String fault) throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 30; " + fault);

        long ringMillis = run.ringMillis(0, 1, 2);
        assertEquals(List.of(3), run.nodesThatLostQuorum());
        assertTrue(run.lossMillis(3) <= ringMillis + 10, run::toString);
        assertTrue(ringMillis >= 23_000 && ringMillis <= 24_500, run::toString);
    }

    @Test
    void firewallOnOneOfTwoLinksChangesNothing() throws PlanFormatException {
        LinkRun run = LinkRun.of("links 2; seconds 30; at 20 reject 3 link 0 drop-outgoing");

        assertEquals(List.of(), run.nodesThatLostQuorum());
        assertFalse(run.hadRingChange(), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"daemons 3", "daemons 2 3", "older 1", "older 3", "older 1; daemons 3"})
    void mixedRingWaitsForCorosyncsTimeoutsDespiteAFirewall(String others) throws PlanFormatException {
        LinkRun run = LinkRun.of(others + "; seconds 35; at 20 reject 3 drop-outgoing");

        assertTrue(run.ringMillis(0, 1, 2) >= 20_000 + COROSYNC_MILLIS, run::toString);
    }

    /** This also shows that the simulated firewall reports closed ports, and that older nodes run the released code. */
    @Test
    void onlyOlderNodesTakeAFirewallForAnExit() throws PlanFormatException {
        LinkRun run = LinkRun.of("older 1 2 3; seconds 30; at 20 reject 3 drop-outgoing");

        assertTrue(run.ringMillis(0, 1, 2) < run.lossMillis(3) - 1000, run::toString);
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
}
