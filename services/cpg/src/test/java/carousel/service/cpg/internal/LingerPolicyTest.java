package carousel.service.cpg.internal;

import static carousel.service.cpg.internal.LingerPolicy.CLOSE_WAKE_UPS;
import static carousel.service.cpg.internal.LingerPolicy.LINGER_NANOS;
import static carousel.service.cpg.internal.LingerPolicy.MANY_MESSAGES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LingerPolicyTest {
    private final LingerPolicy briskness = new LingerPolicy();
    private long nowNanos = 1_000_000;

    /** How often the loop lingers in so many looks. */
    private int lingerings(int polls, int messagesEach, long apartNanos) {
        int count = 0;
        for (int poll = 0; poll < polls; poll++) {
            nowNanos += apartNanos;
            count += briskness.shouldLinger(messagesEach, nowNanos) ? 1 : 0;
        }
        return count;
    }

    @Test
    void lingersWhileManyMessagesAreQueued() {
        assertTrue(briskness.shouldLinger(MANY_MESSAGES, nowNanos));
        assertEquals(100, lingerings(100, MANY_MESSAGES, LINGER_NANOS));
        assertFalse(briskness.shouldLinger(MANY_MESSAGES - 1, nowNanos));
    }

    @Test
    void triesLingeringAfterManyCloseWakeUps() {
        assertEquals(0, lingerings(CLOSE_WAKE_UPS, 1, LINGER_NANOS - 1));
        assertEquals(1, lingerings(1, 1, LINGER_NANOS - 1));
        assertEquals(10, lingerings(10 * CLOSE_WAKE_UPS, 1, LINGER_NANOS - 1));
    }

    @Test
    void neverDelaysIsolatedMessages() {
        assertEquals(0, lingerings(1000, MANY_MESSAGES - 1, LINGER_NANOS));
        assertEquals(0, lingerings(1000, 0, 1));
    }
}
