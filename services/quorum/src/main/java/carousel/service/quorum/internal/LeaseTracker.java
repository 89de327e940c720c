package carousel.service.quorum.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.api.totem.RingId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the node's lease, answers from any thread whether it covers a ring, and signals when that may have changed
 * (protocol rule O-3). An answer depends only on the clock, so it is right even while the event loop does not run.
 */
final class LeaseTracker {
    private static final Logger LOG = SubsystemLog.of("QUORUM");

    private final Runnable changed;

    /** Guarded by this, which also keeps the calls of a listener from running concurrently. */
    private final List<LeaseListener> listeners = new ArrayList<>();

    private volatile Lease lease = Lease.NOT_REQUIRED;
    private volatile @Nullable EventLoop loop;
    private @Nullable LeaseTimer timer;

    /** Creates a tracker that runs {@code changed} on the event loop when one of its results may change. */
    LeaseTracker(Runnable changed) {
        this.changed = changed;
    }

    void attach(EventLoop nodeLoop, Lease current) {
        loop = nodeLoop;
        timer = new LeaseTimer(nodeLoop, changed);
        set(current);
    }

    /** Ends the lease, because its renewals will no longer arrive here. */
    void detach() {
        EventLoop clock = loop;
        if (clock != null && !lease.hasEnded(clock.nanoTime())) {
            set(new Lease(lease.times(), clock.nanoTime(), lease.firstRingSequence(), lease.suspendedNanos()));
        }
        if (timer != null) {
            timer.stop();
        }
    }

    /** Applies a new lease. A gap before it is reported first, because a query may have seen that gap. */
    void update(Lease next) {
        changed.run();
        set(next);
        changed.run();
    }

    private synchronized void set(Lease next) {
        lease = next;
        if (timer != null) {
            timer.set(next);
        }
        for (int i = 0; i < listeners.size(); i++) {
            call(listeners.get(i));
        }
    }

    /** Returns whether a node that has enough votes in this ring may report quorum now. Thread-safe. */
    boolean covers(RingId ring) {
        EventLoop clock = loop;
        return clock != null && lease.afterSuspend(clock.suspendedNanos()).covers(ring, clock.nanoTime());
    }

    /** Returns whether the node has just resumed from a pause, and may still renew its lease for this ring (O-10). */
    boolean isRenewing(RingId ring) {
        return timer != null
                && timer.isRenewing()
                && Long.compareUnsigned(ring.sequence(), lease.firstRingSequence()) >= 0;
    }

    synchronized void addListener(LeaseListener listener) {
        listeners.add(listener);
        call(listener);
    }

    synchronized void removeListener(LeaseListener listener) {
        listeners.remove(listener);
    }

    private void call(LeaseListener listener) {
        try {
            listener.leaseChanged(lease);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("A lease listener failed: {}", listener, e);
        }
    }
}
