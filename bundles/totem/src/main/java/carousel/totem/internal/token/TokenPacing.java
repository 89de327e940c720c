package carousel.totem.internal.token;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a member briefly delays the token so that more small messages share a frame.
 *
 * <p>On a fast ring, each visit would carry only a few messages. Passing the token (real-time processes waking each
 * other) would then take the CPU from the sending applications. A short delay increases throughput several times. The
 * token is forwarded immediately if the member sends few messages or a lot of data, or if the ring is slow. To the
 * other members the delay looks like a slow member (T-14).
 */
public final class TokenPacing {
    /**
     * How long the token is delayed: about one rotation of a ring of Corosync daemons, and far below the minimum token
     * retransmit timeout of 30 ms.
     */
    static final long DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** The token is not delayed if it took longer than this to return. */
    static final long FAST_ROTATION_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

    /**
     * The token is delayed only if at least this many messages were queued since its last visit. That corresponds to
     * about 20,000 messages per second.
     */
    public static final int MIN_MESSAGES = 4;

    /** The token is not delayed if this node sent more bytes than this (about half a frame) during the token visit. */
    static final int MAX_SENT_BYTES = 32 << 10;

    private boolean isFast;
    private boolean wasPassed;
    private long passedNanos;

    /** Forgets the previous token visit, because the token has stopped circulating. */
    void reset() {
        wasPassed = false;
        isFast = false;
    }

    void received(long nowNanos) {
        isFast = wasPassed && nowNanos - passedNanos <= FAST_ROTATION_NANOS;
    }

    void passed(long nowNanos) {
        wasPassed = true;
        passedNanos = nowNanos;
    }

    /**
     * Returns how long to delay the token, or 0 to forward it immediately.
     *
     * @param messages the number of messages queued since the previous visit
     * @param sentBytes the number of bytes sent at this visit
     */
    long delayNanos(int messages, int sentBytes) {
        boolean hasManySmallMessages = messages >= MIN_MESSAGES && sentBytes > 0 && sentBytes <= MAX_SENT_BYTES;
        return hasManySmallMessages && isFast ? DELAY_NANOS : 0;
    }
}
