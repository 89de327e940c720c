package carousel.blocks.internal.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BatchDelayTest {
    /** Each reading of the clock takes this long, so a wait ends and shows in the time. */
    private static final long STEP_NANOS = 50_000;

    private long nowNanos;
    private final BatchDelay delay = new BatchDelay(() -> nowNanos += STEP_NANOS);

    private void commit(int results) {
        for (int i = 0; i < results; i++) {
            delay.committed();
        }
    }

    private boolean waits(boolean isUrgent) {
        boolean expectsMore = delay.submitted(isUrgent);
        long startNanos = nowNanos;
        delay.await();
        assertEquals(expectsMore, nowNanos > startNanos);
        return expectsMore;
    }

    @Test
    void singleClientNeverWaits() {
        for (int i = 0; i < 3; i++) {
            assertFalse(waits(false));
            commit(1);
        }
    }

    @Test
    void firstOfSeveralClientsWaitsOnlyOnceForTheOthers() {
        commit(3);
        assertTrue(waits(false));
        assertFalse(waits(false));
    }

    @Test
    void lastClientEndsTheWait() {
        commit(2);
        assertTrue(delay.submitted(false));
        assertFalse(waits(false));
    }

    @Test
    void oldResultsCauseNoWait() {
        commit(2);
        nowNanos += BatchDelay.EXPIRY_NANOS;
        assertFalse(waits(false));

        commit(2);
        nowNanos += BatchDelay.EXPIRY_NANOS;
        commit(1);
        assertFalse(waits(false));
    }

    @Test
    void handOverNeverWaits() {
        commit(3);
        assertFalse(waits(true));
    }
}
