package carousel.api.sam;

import java.util.Set;

/**
 * The restart policy for a failed application. The first restart is immediate, and the second follows after {@code
 * delayMillis}. The delay then doubles with each instance that fails within the settling time.
 *
 * @param delayMillis the delay before the second consecutive restart
 * @param maxDelayMillis the maximum delay
 * @param settlingMillis how long an instance must run to reset the count of consecutive failures
 * @param limit the maximum number of consecutive restarts, or 0 for no limit
 * @param finalStatuses the exit statuses after which the application is not restarted
 */
public record RestartRules(
        long delayMillis, long maxDelayMillis, long settlingMillis, int limit, Set<Integer> finalStatuses) {
    /** Unlimited restarts, with a delay that grows from 500 ms to 30 s and is reset once an instance has run 60 s. */
    public static final RestartRules DEFAULT = new RestartRules(500, 30_000, 60_000, 0, Set.of());
}
