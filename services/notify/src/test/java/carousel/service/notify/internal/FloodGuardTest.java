package carousel.service.notify.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FloodGuardTest {
    private static final ClusterEvent EVENT = new ClusterEvent.Application(new LocalNode("one", 1), "0x1.7.tool", true);

    private final FloodGuard guard = new FloodGuard();

    @Test
    void mutesAProgramThatCausesTwoEventsForEachDelivery() {
        boolean isMuted = false;
        for (int delivery = 0; delivery <= FloodGuard.MAX_QUEUED_EVENTS && !isMuted; delivery++) {
            guard.accepted(EVENT, 0);
            isMuted = guard.mutesAfter("tool", 0);
            isMuted |= guard.mutesAfter("tool", 0);
        }
        assertTrue(isMuted);
        assertTrue(guard.isMuted("tool", SECONDS.toNanos(29)));
        assertFalse(guard.isMuted("other", SECONDS.toNanos(29)));
        assertFalse(guard.isMuted("tool", SECONDS.toNanos(30)));
    }

    @Test
    void mutesNothingWhileTheReceiverKeepsUp() {
        for (int delivery = 0; delivery < 1000; delivery++) {
            assertFalse(guard.mutesAfter("tool", 0));
            guard.accepted(EVENT, 0);
        }
    }

    @Test
    void mutesNothingWhileTheReceiverIsDown() {
        guard.accepted(EVENT, 0);
        for (int event = 0; event < 1000; event++) {
            assertFalse(guard.mutesAfter("tool", SECONDS.toNanos(3)));
        }
    }
}
