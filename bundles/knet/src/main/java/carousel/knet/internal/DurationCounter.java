package carousel.knet.internal;

import carousel.api.knet.DurationStatistics;

/** Tracks the minimum, mean and maximum duration of an operation. Use it on the event loop only. */
public final class DurationCounter {
    private long count;
    private long sumNanos;
    private long minNanos;
    private long maxNanos;

    /** Records {@code times} operations that took {@code nanos} in total. */
    public void add(long nanos, int times) {
        long each = nanos / times;
        minNanos = count == 0 ? each : Math.min(minNanos, each);
        maxNanos = Math.max(maxNanos, each);
        count += times;
        sumNanos += nanos;
    }

    void clear() {
        count = 0;
        sumNanos = 0;
        minNanos = 0;
        maxNanos = 0;
    }

    DurationStatistics snapshot() {
        return count == 0 ? DurationStatistics.NONE : new DurationStatistics(minNanos, sumNanos / count, maxNanos);
    }
}
