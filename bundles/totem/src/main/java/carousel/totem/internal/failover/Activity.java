package carousel.totem.internal.failover;

/**
 * Tracks whether the ring has just carried messages. The token is then held only briefly, so that every member notices a
 * failure sooner (protocol rule U-9).
 *
 * <p>A message is recent for a number of token visits, and also for a time, because the token can make many empty
 * rotations between two messages of a steady stream. Two members can see the same message up to one visit apart, so
 * the token is held briefly for longer than any member expects it soon.
 */
final class Activity {
    private static final int IDLE_VISITS = 3;

    private int highSeq;
    private int visitsWithoutMessage = IDLE_VISITS;
    private long recentNanos;
    private long visitNanos;

    /** The time of the last visit that had a new message. */
    private long messageNanos;

    Activity(long nowNanos) {
        visitNanos = nowNanos;
        messageNanos = nowNanos;
    }

    /** Sets the time for which a message counts as recent. */
    void setRecentNanos(long nanos) {
        recentNanos = nanos;
    }

    /** Records a token visit, at which {@code newHighSeq} is the highest sequence number known to this node. */
    void visited(int newHighSeq, long nowNanos) {
        if (newHighSeq == highSeq) {
            visitsWithoutMessage = Math.min(visitsWithoutMessage + 1, IDLE_VISITS);
        } else {
            visitsWithoutMessage = 0;
            messageNanos = nowNanos;
        }
        highSeq = newHighSeq;
        visitNanos = nowNanos;
    }

    /** Returns whether the next member that holds the token will hold it only briefly. */
    boolean expectsTokenSoon() {
        return visitsWithoutMessage <= 1 || visitNanos - messageNanos < recentNanos * 3 / 2;
    }

    /** Returns whether another member may expect the token soon. */
    boolean mustHoldBriefly() {
        return visitsWithoutMessage <= 2 || visitNanos - messageNanos < 2 * recentNanos;
    }
}
