package carousel.engine.internal;

/** Tracks when the node may start its ring, and when it may report that it is ready. Use it only on the event loop. */
final class StartupProgress {
    private final Runnable componentsReady;
    private final Runnable ready;
    private int pendingComponents = 1;
    private boolean bundlesStarted;
    private boolean complete;

    /**
     * Creates a tracker that initially waits for the node's own startup to finish.
     *
     * @param componentsReady runs once, when all components have started and the ring may start
     * @param ready runs once, when startup is complete
     */
    StartupProgress(Runnable componentsReady, Runnable ready) {
        this.componentsReady = componentsReady;
        this.ready = ready;
    }

    /** Adds a component to wait for. Does nothing if all components have already started. */
    void componentStarting() {
        if (pendingComponents > 0) {
            pendingComponents++;
        }
    }

    void componentStarted() {
        if (pendingComponents > 0 && --pendingComponents == 0) {
            componentsReady.run();
        }
    }

    /** Returns whether the node has reported ready. */
    boolean isComplete() {
        return complete;
    }

    /** Records that all bundles have started and registered their services. */
    void bundlesStarted() {
        bundlesStarted = true;
    }

    /**
     * Completes the startup if its conditions are met, and returns whether it is complete.
     *
     * @param synchronised whether all attached services are synchronised
     */
    boolean update(boolean synchronised) {
        if (!complete && bundlesStarted && synchronised) {
            complete = true;
            ready.run();
        }
        return complete;
    }
}
