package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.PlanFormatException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three of five nodes fail, so each survivor first forms a ring of its own (protocol rules U-2, U-3). */
class LostMajorityTest {
    @ParameterizedTest
    @CsvSource({
        "set token 3000, poweroff",
        "set token 3000, crash",
        "set token 6000, poweroff",
        "set token 6000, crash",
        "set failure_detection tolerant, poweroff"
    })
    void survivorsMergeWithoutWaitingForTheFailedNodesAgain(String times, String fault) throws PlanFormatException {
        LinkRun run = LinkRun.of(
                "nodes 5; seconds 40; %1$s; at 20 %2$s 3; at 20 %2$s 4; at 20 %2$s 5".formatted(times, fault));

        assertTrue(run.ringMillis(20_000, 1, 2) < run.ringMillis(20_000, 1) + 1000, run::toString);
    }

    /** The survivors give up the ring of five at about second 27. A restarted node would first wait for O-5. */
    @Test
    void nodeThatReconnectsRestoresTheMajorityPromptly() throws PlanFormatException {
        LinkRun run = LinkRun.of("nodes 5; seconds 40; set token 6000; at 20 partition 1 2 | 3 | 4 | 5;"
                + " at 28 heal; at 28 partition 1 2 3 | 4 | 5");

        assertTrue(run.ringMillis(20_000, 1, 2, 3) < 31_000, run::toString);
    }
}
