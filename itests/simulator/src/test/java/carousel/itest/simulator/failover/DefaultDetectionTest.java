package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.PlanFormatException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose file asks for nothing of Carousel's. Their token and consensus timeouts add up to 8030 ms. */
class DefaultDetectionTest {
    private static final String DEFAULT = "set failure_detection default; ";

    @ParameterizedTest
    @ValueSource(strings = {"", "daemons 2; ", "daemons 3; "})
    void powerLossTakesCorosyncsTime(String others) throws PlanFormatException {
        LinkRun run = LinkRun.of(DEFAULT + others + "seconds 32; at 20 poweroff 3");

        assertTrue(Math.abs(run.ringMillis(20_000, 1, 2) - 27_700) <= 450, run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "older 1 3; ", "older 1 2; ", "at 0 detection 1 adaptive; at 0 detection 3 adaptive; "})
    void failedPathIsNotHidden(String others) throws PlanFormatException {
        LinkRun run = LinkRun.of(DEFAULT + others + "seconds 45; at 20 separate 1 | 3");

        assertFalse(run.nodesNotifiedOfALoss().isEmpty(), run::toString);
    }

    /** Both rings form at the same moment, and the node in the middle hears both. */
    @ParameterizedTest
    @ValueSource(strings = {"1 | 2", "1 | 3", "2 | 3"})
    void clientsOfTheMajorityLearnOfAFailedPathAtTheFirstAttempt(String pair) throws PlanFormatException {
        LinkRun run = LinkRun.of(DEFAULT + "seconds 40; at 20 separate " + pair);

        assertTrue(run.firstQuorateViewMillis() < 33_000, run::toString);
    }

    @Test
    void flappingNodeReturnsWithoutQuarantine() throws PlanFormatException {
        LinkRun run = LinkRun.of(DEFAULT + "seconds 60; at 20 partition 3; at 31 heal; at 40 partition 3; at 51 heal");

        assertTrue(run.ringMillis(51_000, 1, 2, 3) < 55_000, run::toString);
    }

    @Test
    void staggeredResumeCostsNoQuorum() throws PlanFormatException {
        LinkRun run = LinkRun.of(
                DEFAULT + "seconds 40; at 20 pause 1 10000 ms; at 20 pause 2 12000 ms; at 20 pause 3 12000 ms");

        assertEquals(List.of(), run.nodesNotifiedOfALoss());
    }

    @Test
    void crashedNodeDoesNotWaitForAnAbsentOne() throws PlanFormatException {
        LinkRun run = LinkRun.of(DEFAULT + "seconds 45; at 20 poweroff 3; at 20 crash 2; at 32 start 2");

        assertTrue(run.ringMillis(32_000, 1, 2) < 34_000, run::toString);
    }

    @Test
    void reloadsTurnTheLeaseOnAndOffWithoutAnyEvent() throws PlanFormatException {
        LinkRun run = LinkRun.of(
                DEFAULT + "seconds 50; at 20 detection 1 adaptive; at 20 detection 2 adaptive;"
                        + " at 22 detection 3 adaptive; at 30 detection 1 default; at 30 detection 2 default; at 40 detection 3 default");

        assertEquals(List.of(), run.nodesThatLostQuorum());
        assertFalse(run.hadRingChange(), run::toString);
    }
}
