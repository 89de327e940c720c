package carousel.totem.internal.failover;

/**
 * Tracks whether the ring has just carried messages. The token is then held only briefly, so that every member notices a
 * failure sooner (protocol rule U-9).
 *
 * <p>A message is recent for a number of token visits, and also for a time, because the token can make many empty
 * rotations between two messages of a steady stream. Two members can see the same message up to one visit apart, so
 * each condition below lasts longer than the one that relies on it.
 */
final class Activity {
    private static final int IDLE_VISITS = 3;

    private int highSeq;
    private int visitsWithoutMessage = IDLE_VISITS;
    private boolean hadMessageAtPreviousVisit;
    private long recentNanos;
    private long visitNanos;

    /** The time of the last visit that had a new message. */
    private long messageNanos;

    /** The time of the visit before that one. The message was sent after it. */
    private long beforeMessageNanos;

    /** The value of {@link #beforeMessageNanos} one visit ago. The token has passed all members since that message. */
    private long beforeSharedMessageNanos;

    Activity(long nowNanos) {
        visitNanos = nowNanos;
        messageNanos = nowNanos;
        beforeMessageNanos = nowNanos;
        beforeSharedMessageNanos = nowNanos;
    }

    /** Sets the time for which {@link #doOthersExpectTokenSoon} takes a message to be recent. */
    void setRecentNanos(long nanos) {
        recentNanos = nanos;
    }

    /** Records a token visit, at which {@code newHighSeq} is the highest sequence number known to this node. */
    void visited(int newHighSeq, long nowNanos) {
        hadMessageAtPreviousVisit = visitsWithoutMessage == 0;
        beforeSharedMessageNanos = beforeMessageNanos;
        if (newHighSeq == highSeq) {
            visitsWithoutMessage = Math.min(visitsWithoutMessage + 1, IDLE_VISITS);
        } else {
            visitsWithoutMessage = 0;
            beforeMessageNanos = visitNanos;
            messageNanos = nowNanos;
        }
        highSeq = newHighSeq;
        visitNanos = nowNanos;
    }

    /**
     * Returns whether all other members expect the token soon. One visit with a new message is not enough, because a
     * member that was cut off just before that message still assumes an idle ring.
     *
     * @param tokenSentNanos when this node last forwarded the token
     */
    boolean doOthersExpectTokenSoon(long tokenSentNanos) {
        return (visitsWithoutMessage == 0 && hadMessageAtPreviousVisit)
                || tokenSentNanos - beforeSharedMessageNanos < recentNanos;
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
