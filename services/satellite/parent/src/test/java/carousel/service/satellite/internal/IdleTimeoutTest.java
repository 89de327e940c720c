package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.satellite.internal.ParentCluster.Fault;
import org.junit.jupiter.api.Test;

/** One parent, whose satellite falls silent. */
class IdleTimeoutTest {
    private final ParentCluster cluster = new ParentCluster(1, 1);

    private void start(long tokenMillis) {
        cluster.tokenMillis = tokenMillis;
        cluster.start(1);
        cluster.runSeconds(3);
    }

    private void assertDisconnectedAfter(int seconds) {
        cluster.faults = (parent, satellite) -> Fault.DROPPED;
        cluster.runSeconds(seconds - 2);
        assertEquals(0, cluster.disconnects);
        cluster.runSeconds(3);
        assertEquals(1, cluster.disconnects);
    }

    @Test
    void isAtLeastFiveSeconds() {
        start(1000);
        assertDisconnectedAfter(5);
    }

    @Test
    void isTwiceTheTokenTimeout() {
        start(15_000);
        assertDisconnectedAfter(30);
    }

    @Test
    void followsAChangedTokenTimeout() {
        start(15_000);
        cluster.tokenMillis = 6000;
        cluster.runSeconds(2);
        assertDisconnectedAfter(12);
    }
}
