package carousel.service.quorum.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.Lease;
import java.util.concurrent.TimeUnit;

/**
 * Signals the end of a lease, and the end of the time that a paused node gets to renew it (protocol rule O-10). Use it on
 * the event loop only.
 *
 * <p>The timer is due shortly before the lease ends, and again at its end. If it is late, the node was paused. A pause
 * that begins after the lease has ended therefore grants no more time.
 */
final class LeaseTimer {
    /** How long after a pause the node tries to renew its lease before it notifies clients. */
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final EventLoop loop;
    private final LoopTimer timer;
    private Lease lease = Lease.NOT_REQUIRED;

    /** Whether the timer was started while the lease was valid. It is then due at {@link #dueNanos}. */
    private boolean isWatching;

    private long dueNanos;
    private long renewalEndNanos;
    private long suspendedNanos;

    LeaseTimer(EventLoop loop, Runnable changed) {
        this.loop = loop;
        renewalEndNanos = loop.nanoTime();
        suspendedNanos = loop.suspendedNanos();
        timer = loop.newTimer(() -> {
            checkPause();
            start();
            changed.run();
        });
    }

    void set(Lease next) {
        checkPause();
        if (next.endNanos() - lease.endNanos() < 0 && next.suspendedNanos() == lease.suspendedNanos()) {
            renewalEndNanos = loop.nanoTime(); // the node has given up its lease
        }
        lease = next;
        start();
    }

    void stop() {
        isWatching = false;
        renewalEndNanos = loop.nanoTime();
        timer.cancel();
    }

    /** Returns whether the node has just resumed from a pause, and still has time to renew its lease. */
    boolean isRenewing() {
        if (checkPause()) {
            start();
        }
        return renewalEndNanos - loop.nanoTime() > 0;
    }

    /** Starts the time for a renewal if the node was paused or suspended, and returns whether it was. */
    private boolean checkPause() {
        long nowNanos = loop.nanoTime();
        long beforeNanos = suspendedNanos;
        suspendedNanos = loop.suspendedNanos();
        boolean wasPaused = isWatching && (nowNanos - dueNanos > MIN_PAUSE_NANOS || suspendedNanos != beforeNanos);
        if (wasPaused) {
            isWatching = false;
            renewalEndNanos = nowNanos + RENEWAL_NANOS;
        }
        return wasPaused;
    }

    private void start() {
        long nowNanos = loop.nanoTime();
        long remainingNanos = lease.afterSuspend(suspendedNanos).endNanos() - nowNanos;
        isWatching = lease.isRequired() && remainingNanos > 0;
        if (isWatching) {
            // A healthy node renews its lease long before the first deadline, also with short timeouts.
            long earlyNanos = Math.min(
                    RENEWAL_NANOS, TimeUnit.MILLISECONDS.toNanos(lease.times().toleratedPauseMillis()) / 2);
            long delayNanos = remainingNanos > earlyNanos ? remainingNanos - earlyNanos : remainingNanos;
            dueNanos = nowNanos + delayNanos;
            timer.start(delayNanos);
        } else if (renewalEndNanos - nowNanos > 0) {
            timer.start(renewalEndNanos - nowNanos);
        } else {
            timer.cancel();
        }
    }
}
