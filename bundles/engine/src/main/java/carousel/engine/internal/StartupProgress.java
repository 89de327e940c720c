package carousel.engine.internal;

/** What is still to come before a node looks for its ring, and before it calls itself ready. On the loop only. */
final class StartupProgress {
    private final Runnable componentsReady;
    private final Runnable ready;
    private int pendingComponents = 1;
    private boolean bundlesStarted;
    private boolean complete;

    /**
     * @param componentsReady run once, when every part of the node is there: it may look for its ring
     * @param ready run once, when the start is over
     */
    StartupProgress(Runnable componentsReady, Runnable ready) {
        this.componentsReady = componentsReady;
        this.ready = ready;
    }

    /** Another part is to come; nobody waits for it when all others are there. */
    void componentStarting() {
        if (pendingComponents > 0) {
            pendingComponents++;
        }
    }

    /** A part is there; the first is the node itself. */
    void componentStarted() {
        if (pendingComponents > 0 && --pendingComponents == 0) {
            componentsReady.run();
        }
    }

    /** Returns whether the node has reported ready. */
    boolean isComplete() {
        return complete;
    }

    /** Every bundle has had its start: what they offer is there. */
    void bundlesStarted() {
        bundlesStarted = true;
    }

    /**
     * To be called whenever something has changed.
     *
     * @param synchronised whether the ring knows all services that are there
     * @return whether the start is over
     */
    boolean update(boolean synchronised) {
        if (!complete && bundlesStarted && synchronised) {
            complete = true;
            ready.run();
        }
        return complete;
    }
}
