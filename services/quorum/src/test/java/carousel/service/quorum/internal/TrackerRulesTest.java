package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on its own each rule by which the quorum service follows a lease that lasts 3 s when the service starts. */
class TrackerRulesTest {
    private static final FailoverTimes LEASED = new FailoverTimes(Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
    private static final RingId RING = new RingId(1, 4);

    private final ManualLoop loop = new ManualLoop();
    private final LeaseTracker tracker = new LeaseTracker(() -> {});

    private Lease endingIn(long millis) {
        return new Lease(LEASED, loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), RING.sequence());
    }

    @BeforeEach
    void attach() {
        loop.sleepMillis(100_000);
        tracker.attach(loop, endingIn(3000));
    }

    @Test
    void O3_leaseFromBeforeTheStartApplies() {
        loop.sleepMillis(2999);
        assertTrue(tracker.covers(RING));

        loop.sleepMillis(1);
        assertFalse(tracker.covers(RING));
    }

    @Test
    void O10_pauseGrantsOneSecondForTheRingsThatTheLeaseCovers() {
        loop.sleepMillis(5000);
        assertTrue(tracker.isRenewing(RING));
        assertFalse(tracker.isRenewing(new RingId(1, 3)));

        loop.sleepMillis(1000);
        assertFalse(tracker.isRenewing(RING));
    }

    @Test
    void O10_leaseThatIsGivenUpIsNotRenewed() {
        loop.sleepMillis(5000);

        tracker.update(endingIn(-10_000));

        assertFalse(tracker.isRenewing(RING));
    }

    @Test
    void O10_timerThatIsLateByAtMost200MsShowsNoPause() {
        loop.sleepMillis(2200);

        assertFalse(tracker.isRenewing(RING));
    }

    @Test
    void detachingAfterTheEndOfTheLeaseLeavesNoTimer() {
        loop.sleepMillis(5000);
        assertTrue(tracker.isRenewing(RING));

        tracker.detach();

        assertEquals(0, loop.runningTimers());
        assertFalse(tracker.isRenewing(RING));
    }
}
