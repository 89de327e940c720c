package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.QuarantinedNode.Reason;
import carousel.itest.simulator.plan.PlanFormatException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs filters that drop the messages of node 3, but no token or probe. Each run also checks all properties. */
@Tag("long")
class LostMessagesTest {
    private static final Map<Integer, Reason> NODE_3 = Map.of(3, Reason.LOSES_MESSAGES);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at 20 filter 0 to 3",
                "at 20 filter 0 to 3; at 20 restart 3",
                "at 20 filter 0 from 3",
                "at 20 filter 0 from 3; at 20 filter 0 to 3",
                "nodes 5; traffic 5/s 16..4000; at 20 filter 1000 to 3",
                "nodes 5; traffic 5/s 16..4000; at 20 filter 1000 from 3",
                "set failure_detection tolerant; at 20 filter 0 to 3; at 20 restart 3",
                "set failure_detection tolerant; traffic 7/s; at 20 filter 0 from 3",
                // The token rotates so often that a healthy receiver would reach the limit first.
                "set fail_recv_const 50; at 20 filter 0 from 3"
            })
    void quarantinesOnlyTheNodeAtFault(String fault) throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 32; " + fault);

        assertEquals(NODE_3, run.quarantined());
        assertEquals(List.of(3), run.nodesThatLostQuorum());
    }

    @Test
    void eachFailedReturnIsShortAndDoublesTheQuarantine() throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 105; at 20 filter 0 to 3");

        long leftMillis = run.ringMillis(0, 1, 2);
        for (long waitMillis = 10_000; waitMillis <= 40_000; waitMillis *= 2) {
            long returnedMillis = run.ringMillis(leftMillis, 1, 2, 3);
            assertEquals(waitMillis + 500.0, (double) (returnedMillis - leftMillis), 500, run::toString);
            leftMillis = run.ringMillis(returnedMillis, 1, 2);
            assertTrue(leftMillis - returnedMillis < 1500, run::toString);
        }
    }

    @Test
    void longMembershipResetsTheQuarantineTime() throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 190; at 20 filter 0 to 3; at 30 mend; at 170 filter 0 to 3");

        long leftMillis = run.ringMillis(170_000, 1, 2);
        assertTrue(leftMillis >= 173_000, run::toString);
        assertTrue(run.ringMillis(leftMillis, 1, 2, 3) - leftMillis < 11_000, run::toString);
    }

    /** Such a node does not leave by itself, but declares "failed to receive". */
    @ParameterizedTest
    @ValueSource(strings = {"daemons 3", "older 3"})
    void quarantinesOtherSoftwareThatFailsToReceive(String software) throws PlanFormatException {
        LinkRun run = LinkRun.of(software + "; set fail_recv_const 40; seconds 60; at 20 filter 0 to 3");

        assertEquals(NODE_3, run.quarantined());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at 20 filter 0 to 3; at 22.5 mend",
                "set token 500; traffic 5/s 16..4000; at 20 blackhole 1000 to 3",
                "set quarantine_time 0; at 20 filter 0 to 3; at 25 mend"
            })
    void keepsANodeThatGetsItsMessagesInTime(String fault) throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 30; " + fault);

        assertFalse(run.hadRingChange(), run::toString);
    }
}
