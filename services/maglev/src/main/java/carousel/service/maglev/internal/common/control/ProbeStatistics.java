package carousel.service.maglev.internal.common.control;

/**
 * This node's health check statistics for one backend.
 *
 * @param successes the number of successful checks
 * @param failures the number of checks that failed or timed out
 * @param lastMicros the duration of the last successful check; 0 before the first
 */
public record ProbeStatistics(long successes, long failures, long lastMicros) {
    static final ProbeStatistics NONE = new ProbeStatistics(0, 0, 0);

    ProbeStatistics withResult(boolean succeeded, long micros) {
        return succeeded
                ? new ProbeStatistics(successes + 1, failures, micros)
                : new ProbeStatistics(successes, failures + 1, lastMicros);
    }
}
