package carousel.satellite.link;

import java.util.concurrent.TimeUnit;

/**
 * Limits how often a recurring failure is logged: immediately, after a minute, and then at doubling intervals of at
 * most an hour. Not thread-safe.
 */
public final class LogBackoff {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Zero until the first line. */
    private long intervalNanos;

    private long lastLineNanos;
    private long skipped;

    /** Returns whether this occurrence is to be logged, and counts it if not. */
    public boolean isDue(long nowNanos) {
        if (intervalNanos != 0 && nowNanos - lastLineNanos < intervalNanos) {
            skipped++;
            return false;
        }
        intervalNanos = Math.min(MAX_INTERVAL_NANOS, Math.max(MIN_INTERVAL_NANOS, 2 * intervalNanos));
        lastLineNanos = nowNanos;
        return true;
    }

    /** Returns the end of a log line that counts the occurrences skipped since the last call; empty if none were. */
    public String takeSkipped() {
        long count = skipped;
        skipped = 0;
        return count == 0 ? "" : " (" + count + " more since the last report)";
    }
}
