package carousel.engine.internal;

/** What is still to come before a node looks for its ring, and before it calls itself ready. On the loop only. */
final class StartSteps {
    private final Runnable whole;
    private final Runnable ready;
    private int partsToCome = 1;
    private boolean bundlesStarted;
    private boolean over;

    /**
     * @param whole run once, when every part of the node is there: it may look for its ring
     * @param ready run once, when the start is over
     */
    StartSteps(Runnable whole, Runnable ready) {
        this.whole = whole;
        this.ready = ready;
    }

    /** Another part is to come; nobody waits for it when all others are there. */
    void partBegins() {
        if (partsToCome > 0) {
            partsToCome++;
        }
    }

    /** A part is there; the first is the node itself. */
    void partEnds() {
        if (partsToCome > 0 && --partsToCome == 0) {
            whole.run();
        }
    }

    /** Returns whether the node has reported ready. */
    boolean isOver() {
        return over;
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
    boolean look(boolean synchronised) {
        if (!over && bundlesStarted && synchronised) {
            over = true;
            ready.run();
        }
        return over;
    }
}
