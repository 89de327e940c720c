package carousel.satellite.internal;

import carousel.common.log.LogLimiter;
import carousel.common.log.LogLimiters;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs rejected connections, with two rate limits. Repeated rejections of one host for the same reason are logged at
 * growing intervals. In total, at most one line per second is logged, because any number of hosts can connect. Use it
 * on the event loop only.
 */
final class RejectionLog {
    private static final int MAX_REMEMBERED = 256;

    private final LongSupplier nanoTime;
    private final Consumer<String> warnings;

    private final LogLimiters<String> byMessage =
            new LogLimiters<>(MAX_REMEMBERED, () -> LogLimiter.withBackoff(Duration.ofMinutes(1), Duration.ofHours(1)));
    private final LogLimiter total = LogLimiter.every(Duration.ofSeconds(1));

    RejectionLog(LongSupplier nanoTime, Consumer<String> warnings) {
        this.nanoTime = nanoTime;
        this.warnings = warnings;
    }

    void rejected(@Nullable InetAddress host, String reason) {
        long now = nanoTime.getAsLong();
        if (total.isSuppressing(now)) {
            return;
        }
        String message = "Rejected a connection from " + (host == null ? "an unknown host" : host.getHostAddress())
                + ": " + reason;
        LogLimiter limiter = byMessage.get(message);
        if (limiter.tryAcquire(now) && total.tryAcquire(now)) {
            warnings.accept(message + limiter.takeSuffix());
        }
    }

    /** Resets the rate limits per host, so that the next failure of any host is logged. */
    void reset() {
        byMessage.clear();
    }
}
