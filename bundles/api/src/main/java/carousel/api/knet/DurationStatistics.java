package carousel.api.knet;

/**
 * The minimum, mean and maximum duration of an operation.
 *
 * @param minNanos the minimum, or 0 before the first sample
 * @param aveNanos the mean
 * @param maxNanos the maximum
 */
public record DurationStatistics(long minNanos, long aveNanos, long maxNanos) {
    /** The statistics before the first sample. */
    public static final DurationStatistics NONE = new DurationStatistics(0, 0, 0);
}
