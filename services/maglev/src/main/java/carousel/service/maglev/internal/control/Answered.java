package carousel.service.maglev.internal.control;

/**
 * This node's health check statistics for one backend.
 *
 * @param good the number of successful checks
 * @param bad the number of checks that failed or timed out
 * @param lastMicros the duration of the last successful check; 0 before the first
 */
public record Answered(long good, long bad, long lastMicros) {
    static final Answered NEVER = new Answered(0, 0, 0);

    Answered and(boolean isGood, long micros) {
        return isGood ? new Answered(good + 1, bad, micros) : new Answered(good, bad + 1, lastMicros);
    }
}
