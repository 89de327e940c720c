package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.PlanFormatException;
import org.junit.jupiter.api.Test;

/** Checks protocol rule U-4 for two rings that have the same sequence. */
class CompetingRingTest {
    private static final long RESUME_MILLIS = 27_000;

    /**
     * Node 1 is paused while node 4 joins. When it resumes, the queued join messages make it propose a ring with the
     * sequence of the ring that the others have formed without it. No member forwards that commit token.
     */
    @Test
    void nodeLeavesItsOldRingWhenAMajorityHasInstalledAnotherWithTheSameSequence() throws PlanFormatException {
        LinkRun run =
                LinkRun.of("nodes 4; seconds 35; at 5 leave 4; at 20 start 4; at 20 when 1 gather pause 1 6500 ms");

        assertTrue(run.ringMillis(0, 2, 3, 4) < RESUME_MILLIS, run::toString);
        assertTrue(run.ringMillis(0, 1) < RESUME_MILLIS + 2000, run::toString);
    }
}
