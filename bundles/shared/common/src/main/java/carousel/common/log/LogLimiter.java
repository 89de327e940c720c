package carousel.common.log;

import java.time.Duration;

/**
 * Limits how often a recurring event is logged, and counts the lines that it suppresses. The first event is always
 * logged. The caller writes the line itself, so a suppressed event allocates nothing:
 *
 * <pre>{@code
 * if (limiter.tryAcquire(loop.nanoTime())) {
 *     LOG.warn("Dropped a packet from {}{}", source, limiter.takeSuffix());
 * }
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class LogLimiter {
    private final long minIntervalNanos;
    private final long maxIntervalNanos;

    /** The current minimum time between two log lines, or 0 before the first line. */
    private long intervalNanos;

    private long lastLineNanos;
    private long suppressed;

    private LogLimiter(Duration minInterval, Duration maxInterval) {
        minIntervalNanos = minInterval.toNanos();
        maxIntervalNanos = maxInterval.toNanos();
        if (minIntervalNanos <= 0 || maxIntervalNanos < minIntervalNanos) {
            throw new IllegalArgumentException(
                    "The minimum log interval must be positive and not above the maximum, but they are " + minInterval
                            + " and " + maxInterval);
        }
    }

    /** Returns a limiter that allows one line per interval. */
    public static LogLimiter every(Duration interval) {
        return new LogLimiter(interval, interval);
    }

    /** Returns a limiter whose interval doubles after each line, from the minimum up to the maximum. */
    public static LogLimiter withBackoff(Duration minInterval, Duration maxInterval) {
        return new LogLimiter(minInterval, maxInterval);
    }

    /** Returns true if the caller should log this event. Otherwise counts it as suppressed. */
    public boolean tryAcquire(long nowNanos) {
        if (isSuppressing(nowNanos)) {
            suppressed++;
            return false;
        }
        intervalNanos = Math.min(maxIntervalNanos, Math.max(minIntervalNanos, 2 * intervalNanos));
        lastLineNanos = nowNanos;
        return true;
    }

    /** Returns whether an event would be suppressed now, without counting one. */
    public boolean isSuppressing(long nowNanos) {
        return intervalNanos != 0 && nowNanos - lastLineNanos < intervalNanos;
    }

    /** Returns the number of suppressed events and resets it. */
    public long takeSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }

    /** Returns a log line suffix with the number of suppressed events, or "" if there are none. Resets that number. */
    public String takeSuffix() {
        long count = takeSuppressed();
        return count == 0 ? "" : " (" + count + " more since the last report)";
    }
}
