package carousel.satellite.internal;

import carousel.satellite.link.LogBackoff;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs rejected connections. A host that keeps failing for one reason is reported at growing intervals. Since any host
 * can connect, there is also a limit of one line a second in total. On the loop only.
 */
final class RejectionLog {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_REMEMBERED = 256;

    private final LongSupplier nanoTime;
    private final Consumer<String> warnings;

    /** By message, the least recently used first. */
    private final Map<String, LogBackoff> backoffs = new LinkedHashMap<>(16, 0.75f, true);

    private long quietUntilNanos;

    RejectionLog(LongSupplier nanoTime, Consumer<String> warnings) {
        this.nanoTime = nanoTime;
        this.warnings = warnings;
        quietUntilNanos = nanoTime.getAsLong();
    }

    void rejected(@Nullable InetAddress host, String reason) {
        long now = nanoTime.getAsLong();
        if (now - quietUntilNanos < 0) {
            return;
        }
        String message = (host == null ? "An unknown host" : host.getHostAddress()) + " is not let in: " + reason;
        LogBackoff backoff = backoffs.computeIfAbsent(message, unused -> new LogBackoff());
        if (backoffs.size() > MAX_REMEMBERED) {
            backoffs.remove(backoffs.keySet().iterator().next());
        }
        if (backoff.isDue(now)) {
            warnings.accept(message + backoff.takeSkipped());
            quietUntilNanos = now + MIN_INTERVAL_NANOS;
        }
    }

    /** Forgets earlier lines, so that the next failure of any host is logged. */
    void reset() {
        backoffs.clear();
    }
}
