package carousel.knet.internal.link;

/**
 * Detects that a link answers pings but has begun to drop packets of the current data MTU (knet-connectivity 7). Path
 * MTU discovery would notice this only at its next run.
 */
public final class LargePacketCheck {
    /**
     * The value in the size field of this check's probes. Path MTU discovery never uses it, so replies are unambiguous.
     */
    public static final int SIZE_MARK = 0;

    private static final int MISSES_TO_FAIL = 4;
    private static final long MIN_INTERVAL_NANOS = 1_000_000_000L;

    private boolean hasRun;
    private boolean isRunning;
    private long sentNanos;
    private int misses;
    private boolean isBlocked;

    /** Starts a check unless one is running or has just ended. Returns whether the caller must send a probe. */
    public boolean start(long now) {
        if (isRunning || (hasRun && now - sentNanos < MIN_INTERVAL_NANOS)) {
            return false;
        }
        hasRun = true;
        isRunning = true;
        misses = 0;
        sentNanos = now;
        return true;
    }

    /** Returns whether a probe awaits its reply. */
    public boolean isRunning() {
        return isRunning;
    }

    /** Counts a miss if the reply is overdue, and returns whether it did. The caller must then send another probe. */
    public boolean countMiss(long now, long timeoutNanos) {
        if (!isRunning || now - sentNanos <= timeoutNanos) {
            return false;
        }
        misses++;
        sentNanos = now;
        return true;
    }

    /** Returns whether enough probes were lost to conclude that large packets do not pass. */
    public boolean hasFailed() {
        return misses >= MISSES_TO_FAIL;
    }

    /** Resets the count of lost probes after the MTU was lowered. */
    public void restart() {
        misses = 0;
    }

    /** Ends the check without a result. */
    public void abort() {
        isRunning = false;
    }

    /** Ends the check because large packets are lost and the MTU cannot be lowered. */
    public void block() {
        isRunning = false;
        isBlocked = true;
    }

    /** Ends the check because large packets pass. */
    public void passed() {
        isRunning = false;
        isBlocked = false;
    }

    /** Returns whether the link cannot carry full packets, so that traffic should use another path. */
    public boolean isBlocked() {
        return isBlocked;
    }
}
