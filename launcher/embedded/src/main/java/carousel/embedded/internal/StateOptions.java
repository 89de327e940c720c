package carousel.embedded.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.Executor;

/** The builder's options for locks, maps and counters. An empty value selects the default. */
public record StateOptions(
        Optional<Executor> executor,
        Optional<SortedSet<Integer>> voters,
        Optional<Duration> operationTimeout,
        Duration revocationTimeout,
        OptionalLong maxStateBytes,
        boolean awaitsMajority,
        boolean continuesAfterLoss) {
    public static final Duration DEFAULT_REVOCATION_TIMEOUT = Duration.ofSeconds(10);

    public static final StateOptions DEFAULTS = new StateOptions(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            DEFAULT_REVOCATION_TIMEOUT,
            OptionalLong.empty(),
            false,
            false);
}
