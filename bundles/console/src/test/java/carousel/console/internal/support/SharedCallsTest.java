package carousel.console.internal.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedCallsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final SharedCalls calls = new SharedCalls(nanos::get);

    private int get(String key) {
        return calls.get(key, () -> new byte[count.incrementAndGet()]).length;
    }

    @Test
    void sharesAResultUntilItIsOldOrCleared() {
        assertEquals(List.of(1, 2, 1), List.of(get("a"), get("b"), get("a")));
        nanos.set(SharedCalls.MAX_AGE_NANOS);
        assertEquals(3, get("a"));
        calls.clear();
        assertEquals(4, get("a"));
    }

    @Test
    void sharesAFailureAndRetriesLater() {
        assertThrows(
                ConsoleException.class,
                () -> calls.get("a", () -> {
                    throw new ConsoleException("busy");
                }));
        assertEquals(
                "busy", assertThrows(ConsoleException.class, () -> get("a")).getMessage());
        nanos.set(SharedCalls.MAX_AGE_NANOS);
        assertEquals(1, get("a"));
    }
}
