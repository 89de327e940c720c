package carousel.common.log;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One {@link LogLimiter} per key, so that a frequent event does not hide a rare one. The number of keys is bounded: a
 * new key replaces the least recently used one. If an untrusted peer can choose the keys, limit the total with a
 * further limiter. Not thread-safe.
 *
 * @param <K> what distinguishes the events, such as a reason or an address
 */
public final class LogLimiters<K> {
    private final int maxKeys;
    private final Supplier<LogLimiter> factory;
    private final Map<K, LogLimiter> limiters = new LinkedHashMap<>(16, 0.75f, true);

    /** Creates an empty set, which calls the factory once for each new key. */
    public LogLimiters(int maxKeys, Supplier<LogLimiter> factory) {
        this.maxKeys = maxKeys;
        this.factory = factory;
    }

    /** Returns the limiter of a key. Allocates only if the key is new. */
    public LogLimiter get(K key) {
        LogLimiter limiter = limiters.get(key);
        if (limiter == null) {
            limiter = factory.get();
            limiters.put(key, limiter);
            if (limiters.size() > maxKeys) {
                limiters.remove(limiters.keySet().iterator().next());
            }
        }
        return limiter;
    }

    /** Forgets all keys, so that the next event of each is logged. */
    public void clear() {
        limiters.clear();
    }
}
