package carousel.totem.internal.token;

import java.util.concurrent.TimeUnit;

/**
 * The minimum time after the last message before the representative holds the token, in addition to the idle visits
 * that T-3 requires.
 *
 * <p>A fast ring completes those visits in a few milliseconds. At about 100 messages per second, every message would
 * then find the token held and have to wait for its release. So the delay is enabled when another member requests the
 * token soon after the last message, and disabled again when a request comes after a longer pause.
 */
final class HoldDelay {
    /**
     * The delay. It is longer than 30 visits take in a ring of Corosync daemons, and shorter than the hold time (T-3).
     */
    static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private long trafficNanos;
    private long delayNanos;

    /** Disables the delay. */
    void reset() {
        delayNanos = 0;
    }

    /** Records that the ring has carried a new message. */
    void traffic(long nowNanos) {
        trafficNanos = nowNanos;
    }

    /** Returns whether the delay has passed, so that the token may be held. */
    boolean isOver(long nowNanos) {
        return nowNanos - trafficNanos >= delayNanos;
    }

    /** Records that another member has requested the held token, and enables or disables the delay. */
    void requested(long nowNanos) {
        delayNanos = nowNanos - trafficNanos <= DELAY_NANOS ? DELAY_NANOS : 0;
    }
}
