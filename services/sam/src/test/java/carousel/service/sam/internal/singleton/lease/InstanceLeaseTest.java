package carousel.service.sam.internal.singleton.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.os.HostWatchdog;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which changes of the node's lease reach the guard of an instance. */
class InstanceLeaseTest {
    private static final FailoverTimes LEASED = new FailoverTimes(Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
    private static final Lease UNLEASED =
            new Lease(new FailoverTimes(Guarantee.TIMEOUTS, 3000, 0, 7000, 0, 4000), 0, 0);
    private static final long NO_END = -1;

    private long nowNanos = 10;
    private long suspendedNanos;
    private final NodeLease node = new NodeLease(() -> nowNanos, () -> suspendedNanos);
    private final List<Long> ends = new ArrayList<>();
    private final Permit permit = grant();

    private static Lease until(long endNanos) {
        return new Lease(LEASED, endNanos, 4);
    }

    private Permit grant() {
        node.update(until(100));
        return node.grant(1, node.current());
    }

    @BeforeEach
    void attachGuard() {
        permit.lease().passTo(endNanos -> ends.add(endNanos.orElse(NO_END)));
    }

    @Test
    void followsTheNodeUntilTheLeaseHasEndedOnce() {
        assertFalse(node.update(until(200)));
        assertTrue(node.update(UNLEASED));
        node.update(until(300));
        assertFalse(permit.isExpired());
        nowNanos = 300;
        assertTrue(node.update(until(400)));
        node.update(UNLEASED);
        assertEquals(List.of(100L, 200L, 4_700_000_010L, 300L), ends);
        assertTrue(permit.isExpired());
    }

    @Test
    void endsInASuspendBeforeTheNodeReportsThat() {
        suspendedNanos = 90;
        assertTrue(permit.isExpired());
        assertTrue(node.current().hasEnded(nowNanos));
        assertEquals(List.of(100L, 10L), ends);
    }

    @Test
    void guardThatStartsAfterASuspendGetsNoTime() {
        suspendedNanos = 90;
        List<Long> later = new ArrayList<>();
        permit.lease().passTo(endNanos -> later.add(endNanos.orElse(NO_END)));
        assertEquals(List.of(10L), later);
    }

    @Test
    void guardThatStartsAfterAShortSuspendGetsOnlyTheRestOfTheLease() {
        suspendedNanos = 30;
        permit.lease().passTo(endNanos -> ends.add(endNanos.orElse(NO_END)));
        assertEquals(List.of(100L, 70L), ends);
    }

    @Test
    void releaseStartsTheStopTimeNow() {
        node.update(until(0));
        assertEquals(List.of(100L, 10L), ends);
    }

    @Test
    void endsWhenTheNodeStopsReportingIt() {
        node.end();
        assertEquals(List.of(100L, 10L), ends);
    }

    @Test
    void stoppingInstanceGetsNoMoreTime() {
        permit.lease().stopRenewing();
        node.update(until(200));
        node.update(UNLEASED);
        node.update(until(50));
        assertEquals(List.of(100L, 50L), ends);
    }

    @Test
    void decisionFromBeforeAGapStartsNothing() {
        node.update(new Lease(LEASED, 200, 8));
        assertTrue(node.grant(2, until(100)).isExpired());
    }

    @Test
    void decisionUnderALeaseThatHasEndedStartsNothing() {
        nowNanos = 100;
        node.update(until(200));
        assertTrue(node.grant(2, until(100)).isExpired());
    }

    @Test
    void decisionInARingWithoutALeaseHasNoEnd() {
        node.update(UNLEASED);
        assertFalse(node.grant(2, UNLEASED).isExpired());
    }

    @Test
    void isOverdueForTheWatchdogOnceItHasEnded() {
        assertFalse(permit.lease().isOverdue());
        nowNanos = 100;
        assertTrue(permit.lease().isOverdue());
    }

    @Test
    void withoutALeaseIsOverdueForTheWatchdogOnceItIsNoLongerRenewed() {
        node.update(UNLEASED);
        permit.lease().stopRenewing();
        assertTrue(permit.lease().isOverdue());
    }

    @Test
    void nodeHasTheResetTimeOfItsWatchdog() {
        assertEquals(0, node.resetMillis());
        node.useWatchdog(new HostWatchdog() {
            @Override
            public long resetMillis() {
                return 12_000;
            }

            @Override
            public Optional<Hold> hold(BooleanSupplier isOverdue) {
                return Optional.empty();
            }
        });
        assertEquals(12_000, node.resetMillis());
    }

    @Test
    void endsIfTheGuardCannotTakeIt() {
        permit.lease().passTo(endNanos -> false);
        assertTrue(permit.isExpired());
    }

    @Test
    void deadlineWithoutALeaseOutlastsATolerablePauseAndEndsBeforeATakeover() {
        for (long evictionMillis : new long[] {200, 6600, 50_000}) {
            for (long deviceMillis : new long[] {0, 30_000}) {
                FailoverTimes times = new FailoverTimes(
                        Guarantee.TIMEOUTS, 100, 0, evictionMillis, deviceMillis, evictionMillis + deviceMillis);
                nowNanos = 0;
                InstanceLease lease = new InstanceLease(new Lease(times, 0, 0), () -> nowNanos, () -> 0);
                nowNanos = (evictionMillis + InstanceLease.RENEWAL_MILLIS) * 1_000_000;
                assertFalse(lease.hasEnded());
                nowNanos = (TakeoverDelay.millisAfter(times.overlapMillis()) - InstanceLease.STOP_MILLIS) * 1_000_000;
                assertTrue(lease.hasEnded());
            }
        }
    }
}
