package carousel.service.satellite.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the concurrent attempts to connect to satellites. Their TLS handshakes share the CPUs, so with too many at once
 * all of them time out and none makes progress. Use it on the event loop only.
 */
final class ConnectLimit {
    static final int MIN = 8;
    static final int MAX = 32;

    /** Longer than the timeout for an unreachable host, and shorter than that of a handshake. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Map<Integer, Long> startNanos = new HashMap<>();
    private int limit = MIN;

    int current() {
        return limit;
    }

    /** Returns whether a reduced limit is fully used. Handshakes that can wait should not start then. */
    boolean isCongested(long connecting) {
        return limit < MAX && connecting >= limit;
    }

    void started(int satelliteId, long nowNanos) {
        startNanos.put(satelliteId, nowNanos);
    }

    /**
     * Adapts the limit to the duration of an attempt, whether it has succeeded or failed.
     *
     * @return whether the attempt has occupied its place only briefly
     */
    boolean ended(int satelliteId, long nowNanos) {
        Long began = startNanos.remove(satelliteId);
        if (began != null) {
            limit = nowNanos - began < SLOW_NANOS ? Math.min(MAX, limit + 1) : Math.max(MIN, limit / 2);
        }
        return began == null || nowNanos - began < BRIEF_NANOS;
    }
}
