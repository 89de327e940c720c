package carousel.service.notify.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeedbackGuardTest {
    private static final String TOOL = "corosync-quorum";

    private final FeedbackGuard guard = new FeedbackGuard();
    private long nowNanos;
    private int pid;

    private boolean observe(boolean isConnected) {
        return guard.observe(
                new ClusterEvent.Application(new LocalNode("one", 1), "0x1." + pid + "." + TOOL, isConnected),
                nowNanos);
    }

    private void deliverAndRunTool(boolean wasHandled) {
        nowNanos += Math.max(0, guard.remainingPauseNanos(nowNanos));
        guard.deliveryStarted();
        pid++;
        assertTrue(observe(true));
        guard.deliveryEnded(nowNanos, wasHandled);
        assertTrue(observe(false));
    }

    private int deliveriesUntilDetected() {
        int deliveries = 0;
        for (; deliveries < 100 && !guard.belongsToReceiver(TOOL); deliveries++) {
            deliverAndRunTool(true);
        }
        return deliveries;
    }

    @Test
    void detectsAToolThatRunsWithEveryDelivery() {
        assertEquals(4, deliveriesUntilDetected());
        assertFalse(guard.belongsToReceiver("pacemakerd"));
    }

    @Test
    void reportsTheSameToolWhenAUserRunsIt() {
        deliveriesUntilDetected();
        nowNanos += MILLISECONDS.toNanos(5000);
        pid++;
        assertFalse(observe(true));
        guard.deliveryStarted();
        assertFalse(observe(true), "a second connection of the same process");
        assertFalse(observe(false));
        assertEquals(4, deliveriesUntilDetected());
    }

    @Test
    void connectionsDuringAnOutageProveNothing() {
        for (int i = 0; i < 100; i++) {
            deliverAndRunTool(false);
            assertFalse(guard.belongsToReceiver(TOOL));
        }
    }

    /** The receiver always has a backlog, and takes 100 ms for each event. */
    @ParameterizedTest
    @ValueSource(ints = {10, 150, 500, 700, 1000, 1400})
    void doesNotBlameABusyReceiverForAPeriodicClient(int periodMillis) {
        int endMillis = -1;
        for (int millis = 0; millis < 120_000; millis++) {
            nowNanos = MILLISECONDS.toNanos(millis);
            if (millis == endMillis) {
                guard.deliveryEnded(nowNanos, true);
            }
            if (millis >= endMillis && guard.remainingPauseNanos(nowNanos) <= 0) {
                guard.deliveryStarted();
                endMillis = millis + 100;
            }
            if (millis % periodMillis == 0) {
                pid++;
                observe(true);
                observe(false);
                assertFalse(guard.belongsToReceiver(TOOL), "after " + millis + " ms");
            }
        }
    }
}
