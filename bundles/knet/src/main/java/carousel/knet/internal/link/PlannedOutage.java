package carousel.knet.internal.link;

/**
 * The last period in which a peer could not be reached because of a planned change on either node, such as the swap of
 * a transport (knet-connectivity 9).
 */
public final class PlannedOutage {
    private boolean hasOccurred;
    private boolean isActive;
    private long startNanos;
    private long endNanos;

    /** Starts the period, unless it is already running. */
    public void begin(long now) {
        if (!isActive) {
            hasOccurred = true;
            isActive = true;
            startNanos = now;
        }
    }

    /** Ends the period, because the peer responds again. */
    public void end(long now) {
        isActive = false;
        endNanos = now;
    }

    public boolean isActive() {
        return isActive;
    }

    /** Returns whether the period is running and began less than {@code nanos} ago. */
    public boolean isYoungerThan(long now, long nanos) {
        return isActive && now - startNanos < nanos;
    }

    /** Returns the time since the period ended: 0 while it runs, and {@link Long#MAX_VALUE} if there was none. */
    public long sinceNanos(long now) {
        if (!hasOccurred) {
            return Long.MAX_VALUE;
        }
        return isActive ? 0 : now - endNanos;
    }
}
