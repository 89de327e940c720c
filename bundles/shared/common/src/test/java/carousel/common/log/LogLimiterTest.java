package carousel.common.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogLimiterTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final LogLimiters<String> byKey = new LogLimiters<>(2, () -> LogLimiter.every(SECOND));

    @ParameterizedTest
    @ValueSource(longs = {0, -5, Long.MAX_VALUE - 5})
    void allowsOneLinePerIntervalAndCountsTheRest(long startNanos) {
        LogLimiter limiter = LogLimiter.every(SECOND);
        assertTrue(limiter.tryAcquire(startNanos));
        assertEquals("", limiter.takeSuffix());
        assertFalse(limiter.tryAcquire(startNanos));
        assertTrue(limiter.isSuppressing(startNanos));
        assertFalse(limiter.tryAcquire(startNanos + SECOND.toNanos() - 1));
        assertTrue(limiter.tryAcquire(startNanos + SECOND.toNanos()));
        assertEquals(" (2 more since the last report)", limiter.takeSuffix());
        assertEquals(0, limiter.takeSuppressed());
    }

    @Test
    void doublesTheIntervalUpToTheMaximum() {
        LogLimiter limiter = LogLimiter.withBackoff(SECOND, Duration.ofSeconds(5));
        assertEquals(
                List.of(0L, 1L, 3L, 7L, 12L, 17L),
                LongStream.range(0, 20)
                        .filter(second -> limiter.tryAcquire(second * SECOND.toNanos()))
                        .boxed()
                        .toList());
    }

    @Test
    void limitsKeysSeparatelyAndEvictsTheLeastRecentlyUsed() {
        LogLimiter first = byKey.get("first");
        LogLimiter second = byKey.get("second");
        assertTrue(first.tryAcquire(0));
        assertTrue(second.tryAcquire(0));
        assertSame(first, byKey.get("first"));
        assertTrue(byKey.get("third").tryAcquire(0));
        assertSame(first, byKey.get("first"));
        assertNotSame(second, byKey.get("second"));
        byKey.clear();
        assertTrue(byKey.get("first").tryAcquire(0));
    }

    @Test
    void suppressedEventsDoNotAllocate() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertTrue(byKey.get("key").tryAcquire(0));
        int events = 100_000;
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < events; i++) {
            byKey.get("key").tryAcquire(i);
        }
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - beforeBytes;
        assertTrue(allocatedBytes < events, allocatedBytes + " bytes");
        assertEquals(events, byKey.get("key").takeSuppressed());
    }
}
