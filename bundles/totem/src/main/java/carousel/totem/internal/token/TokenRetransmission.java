package carousel.totem.internal.token;

import carousel.api.loop.LoopTimer;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.failover.Failover;
import java.util.concurrent.TimeUnit;

/**
 * Retransmits the last token until the next one arrives. Corosync does this at a fixed interval of about a quarter of
 * the token timeout. With early retransmission, the delay before the first retransmission is derived from the
 * measured rotation time of the token (protocol rule T-17).
 *
 * <p>The rotation time is taken to be the shortest recent one, because a mean would include the delays caused by loss
 * and so grow just when retransmissions are needed. A needless retransmission costs only one small datagram.
 */
final class TokenRetransmission {
    /** Added to the retransmit timeout to allow for ordinary scheduling delays. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long INITIAL_ROTATION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int SAMPLES_PER_ESTIMATE = 16;

    private final RingContext context;
    private final Failover failover;
    private final Runnable retransmitted;
    private final LoopTimer timer;

    private long rotationNanos = INITIAL_ROTATION_NANOS;
    private long shortestSampleNanos = Long.MAX_VALUE;
    private int samples;

    /** Whether the ring seems idle. The representative then holds the token back, so the token will not return soon. */
    private boolean isIdle;

    /** Whether the token was forwarded on a busy ring, so that the time until it returns is a valid rotation sample. */
    private boolean isMeasuring;

    private boolean isAdaptive;
    private long expectedSinceNanos;
    private long delayNanos;

    /** Creates an instance. {@code retransmitted} runs after each adaptive retransmission, unless the ring is idle. */
    TokenRetransmission(RingContext context, Failover failover, Runnable retransmitted) {
        this.context = context;
        this.failover = failover;
        this.retransmitted = retransmitted;
        timer = context.newTimer(this::retransmit);
    }

    /** Starts the timer after a regular token was forwarded or is being held. */
    void tokenSent(long nowNanos, boolean isHeld) {
        start(nowNanos, failover.retransmitsEarly(), isHeld && !failover.isRepairing());
        isMeasuring = !isHeld;
    }

    /**
     * Starts the retransmit timer after a commit token was forwarded. If the next member is the ring's representative
     * and runs Corosync, the timer uses Corosync's long, fixed interval: that member would mistake a duplicate for the
     * commit token returning from its second rotation (protocol rule K-8).
     */
    void commitTokenSent(long nowNanos) {
        start(nowNanos, failover.retransmitsEarly() && !mayNextBeDaemonRepresentative(), false);
        isMeasuring = false;
    }

    boolean mayNextBeDaemonRepresentative() {
        int representative = context.ringId.representative();
        return context.newMembers.next(context.nodeId) == representative && failover.mayBeDaemon(representative);
    }

    private void start(long nowNanos, boolean adaptive, boolean idle) {
        isAdaptive = adaptive;
        isIdle = idle;
        expectedSinceNanos = nowNanos;
        delayNanos = configuredNanos();
        if (adaptive && !idle) {
            delayNanos = Math.min(delayNanos, timeoutNanos());
        } else if (adaptive && failover.isTokenHeartbeat()) {
            delayNanos = Math.min(delayNanos, failover.timing().idleNanos());
        }
        timer.start(delayNanos);
    }

    /** Records the rotation time when a new token arrives. */
    void tokenReceived(long nowNanos) {
        if (!isMeasuring) {
            return;
        }
        long sampleNanos = Math.max(0, nowNanos - expectedSinceNanos);
        shortestSampleNanos = Math.min(shortestSampleNanos, sampleNanos);
        rotationNanos = Math.min(rotationNanos, sampleNanos);
        if (++samples == SAMPLES_PER_ESTIMATE) {
            rotationNanos = shortestSampleNanos;
            shortestSampleNanos = Long.MAX_VALUE;
            samples = 0;
        }
    }

    /**
     * Shortens the retransmit timer when a member has asked the representative to stop holding the token back, because
     * the token should then arrive soon.
     */
    void tokenRequested() {
        if (isAdaptive && isIdle && timer.isRunning()) {
            start(context.loop.nanoTime(), true, false);
        }
    }

    /**
     * Retransmits the token immediately, because another member misses it. This member may have believed it to be parked
     * (protocol rule Y-6).
     */
    void tokenMissed() {
        context.statistics.tokenRetransmits++;
        context.lastToken.send();
        tokenRequested();
    }

    long rotationNanos() {
        return rotationNanos;
    }

    void cancel() {
        timer.cancel();
        isMeasuring = false;
    }

    private void retransmit() {
        context.statistics.tokenRetransmits++;
        context.lastToken.send();
        if (!isAdaptive || !failover.retransmitsEarly()) {
            context.start(timer, context.settings.tokenRetransmitMillis());
            return;
        }
        long lateNanos = Math.max(failover.timing().lateNanos(), timeoutNanos());
        long remainingNanos = isIdle ? 0 : lateNanos - (context.loop.nanoTime() - expectedSinceNanos);
        delayNanos = Math.min(delayNanos + delayNanos / 2, Math.min(lateNanos, configuredNanos()));
        timer.start(remainingNanos > 0 ? Math.min(delayNanos, remainingNanos) : delayNanos);
        if (remainingNanos <= 0) {
            failover.tokenLate();
        }
        if (!isIdle) {
            retransmitted.run();
        }
    }

    private long timeoutNanos() {
        // Delivery waits for a ring change, which needs about ten rotations, so an early duplicate is the lesser cost.
        return (context.isChangingRing() ? rotationNanos + rotationNanos / 4 : 2 * rotationNanos) + MARGIN_NANOS;
    }

    private long configuredNanos() {
        return TimeUnit.MILLISECONDS.toNanos(context.settings.tokenRetransmitMillis());
    }
}
