package carousel.totem.internal.token;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the representative from holding the token too soon after the last message.
 *
 * <p>A fast ring counts as idle after a few milliseconds (protocol rule T-3). At about 100 messages per second, every
 * message would then have to wait for the held token. So the delay is enabled when another member requests the token
 * soon after the last message, and disabled when a request comes after a longer pause.
 */
final class HoldDelay {
    /**
     * The minimum time between the last message and a token hold. It is longer than a Corosync ring needs to become
     * idle (30 token visits), but shorter than the hold itself (protocol rule T-3).
     */
    static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private long trafficNanos;
    private long delayNanos;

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

    /**
     * Handles another member's request for the held token: enables the delay if the request came soon after the last
     * message, and disables it otherwise.
     */
    void requested(long nowNanos) {
        delayNanos = nowNanos - trafficNanos <= DELAY_NANOS ? DELAY_NANOS : 0;
    }
}
