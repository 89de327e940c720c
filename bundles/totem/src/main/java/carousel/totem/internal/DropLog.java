package carousel.totem.internal;

import carousel.api.internal.SubsystemLog;
import carousel.common.log.LogLimiter;
import carousel.totem.internal.wire.ValidationResult;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;

/** Counts malformed datagrams by reason and logs them at a limited rate. */
final class DropLog {
    private static final Logger LOG = SubsystemLog.of("TOTEM");
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final Map<ValidationResult, Count> counts = new EnumMap<>(ValidationResult.class);
    private long total;

    long count(ValidationResult verdict) {
        Count count = counts.get(verdict);
        return count == null ? 0 : count.dropped;
    }

    long total() {
        return total;
    }

    void dropped(ValidationResult verdict, int length, long nowNanos) {
        Count count = counts.computeIfAbsent(verdict, reason -> new Count());
        total++;
        count.dropped++;
        if (count.limiter.tryAcquire(nowNanos)) {
            LOG.warn(
                    "Received message of {} bytes {}... ignoring ({} since the last report).",
                    length,
                    verdict.text(),
                    count.limiter.takeSuppressed() + 1);
        }
    }

    private static final class Count {
        long dropped;
        final LogLimiter limiter = LogLimiter.every(LOG_INTERVAL);
    }
}
