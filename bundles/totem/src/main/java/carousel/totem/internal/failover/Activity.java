package carousel.totem.internal.failover;

/**
 * Tracks whether the ring has just carried messages. The token is then held only briefly, so that every member notices a
 * failure sooner (protocol rule U-9).
 *
 * <p>Two members can see the same message up to one token visit apart. Each condition below therefore lasts one visit
 * longer than the one that relies on it.
 */
final class Activity {
    private static final int IDLE_VISITS = 3;

    private int highSeq;
    private int visitsWithoutMessage = IDLE_VISITS;
    private boolean hadMessageAtPreviousVisit;

    /** Records a token visit, at which {@code newHighSeq} is the highest sequence number known to this node. */
    void visited(int newHighSeq) {
        hadMessageAtPreviousVisit = visitsWithoutMessage == 0;
        visitsWithoutMessage = newHighSeq == highSeq ? Math.min(visitsWithoutMessage + 1, IDLE_VISITS) : 0;
        highSeq = newHighSeq;
    }

    /**
     * Returns whether all other members expect the token soon. One visit with a new message is not enough, because a
     * member that was cut off just before that message still assumes an idle ring.
     */
    boolean doOthersExpectTokenSoon() {
        return visitsWithoutMessage == 0 && hadMessageAtPreviousVisit;
    }

    /** Returns whether the next member that holds the token will hold it only briefly. */
    boolean expectsTokenSoon() {
        return visitsWithoutMessage <= 1;
    }

    /** Returns whether another member may expect the token soon. */
    boolean mustHoldBriefly() {
        return visitsWithoutMessage <= 2;
    }
}
