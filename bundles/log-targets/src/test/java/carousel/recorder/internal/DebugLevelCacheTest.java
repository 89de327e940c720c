package carousel.recorder.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.osgi.service.log.Logger;

class DebugLevelCacheTest {
    private final List<String> calls = new ArrayList<>();
    private final AtomicBoolean isEnabled = new AtomicBoolean();
    private final AtomicLong nanos = new AtomicLong(-5);
    private final Logger logger = DebugLevelCache.wrap(recordingLogger(), Logger.class, nanos::get);

    private Logger recordingLogger() {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    calls.add(arguments == null ? method.getName() : method.getName() + " " + arguments[0]);
                    return isEnabled.get();
                });
    }

    @Test
    void noticesANewLevelAfterOneSecond() {
        assertFalse(logger.isDebugEnabled());
        isEnabled.set(true);
        nanos.addAndGet(DebugLevelCache.VALID_NANOS - 1);
        assertFalse(logger.isDebugEnabled());
        assertFalse(logger.isTraceEnabled());
        assertEquals(List.of("isDebugEnabled"), calls);
        nanos.incrementAndGet();
        assertTrue(logger.isDebugEnabled());
        assertTrue(logger.isTraceEnabled());
    }

    @Test
    void forwardsErrorsWhileDebugIsOff() {
        assertFalse(logger.isDebugEnabled());
        isEnabled.set(true);
        assertTrue(logger.isErrorEnabled());
        logger.error("failed");
        assertEquals(List.of("isDebugEnabled", "isErrorEnabled", "error failed"), calls);
    }
}
