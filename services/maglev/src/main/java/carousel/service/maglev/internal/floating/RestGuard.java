package carousel.service.maglev.internal.floating;

/**
 * Ends the longer wait of a node at rest when an unexpected host claims a floating address or probes for it. The next
 * pass cannot begin a rest, so a flood of such frames adds at most one pass to each regular interval. Thread-safe.
 */
final class RestGuard {
    private final Runnable wakeup;
    private boolean isResting;
    private boolean isDisturbed;

    /** {@code wakeup} must not block. */
    RestGuard(Runnable wakeup) {
        this.wakeup = wakeup;
    }

    /** Handles a frame that {@code watch} has recorded. */
    void received(AddressWatch watch, long mac) {
        if (!watch.expects(mac)) {
            disturb();
        }
    }

    private synchronized void disturb() {
        isDisturbed = true;
        if (isResting) {
            isResting = false;
            wakeup.run();
        }
    }

    /** Ends a pass, and returns whether the node rests. It does not if it has been disturbed since the last call. */
    synchronized boolean endPass(boolean mayRest) {
        isResting = mayRest && !isDisturbed;
        isDisturbed = false;
        return isResting;
    }
}
