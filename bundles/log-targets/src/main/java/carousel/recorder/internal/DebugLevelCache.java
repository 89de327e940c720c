package carousel.recorder.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.log.Logger;

/**
 * Remembers for one second that the debug level of an OSGi logger is off, and with it the trace level. All other calls
 * go to the logger. Thread-safe.
 */
final class DebugLevelCache implements InvocationHandler {
    static final long VALID_NANOS = 1_000_000_000;

    private final Logger logger;
    private final LongSupplier clockNanos;
    private volatile long offUntilNanos;

    private DebugLevelCache(Logger logger, LongSupplier clockNanos) {
        this.logger = logger;
        this.clockNanos = clockNanos;
        offUntilNanos = clockNanos.getAsLong();
    }

    /** Returns a logger that forwards to the given one through a new cache. */
    static <L extends Logger> L wrap(L logger, Class<L> type, LongSupplier clockNanos) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new DebugLevelCache(logger, clockNanos)));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "isDebugEnabled" -> isDebugEnabled();
                case "isTraceEnabled" -> isDebugEnabled() && logger.isTraceEnabled();
                default -> method.invoke(logger, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private boolean isDebugEnabled() {
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - offUntilNanos < 0) {
            return false;
        }
        boolean isEnabled = logger.isDebugEnabled();
        if (!isEnabled) {
            offUntilNanos = nowNanos + VALID_NANOS;
        }
        return isEnabled;
    }
}
