package carousel.api.internal.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JvmResolverTest {
    private static final long CACHE_NANOS = 30_000;

    @Test
    void reusesASpellingOnlyAfterItsEntryHasExpired() {
        for (String name : List.of("db", "pod0", "0-Orders.orders.default.svc")) {
            Map<String, Long> lastUse = new HashMap<>();
            String previous = "";
            for (long now = -2 * CACHE_NANOS; now < 2 * CACHE_NANOS; now += 7) {
                String spelling = JvmResolver.spelling(name, now, CACHE_NANOS);
                assertTrue(spelling.equalsIgnoreCase(name), spelling);
                assertNotEquals(name, spelling);
                Long before = lastUse.put(spelling, now);
                assertTrue(before == null || spelling.equals(previous) || now - before >= CACHE_NANOS, spelling);
                previous = spelling;
            }
            assertTrue(lastUse.size() >= 3 && lastUse.size() < 128, lastUse::toString);
        }
    }

    @Test
    void keepsLiteralsAndNamesThatAreNotCachedOrCachedForever() {
        assertEquals("10.0.0.1", JvmResolver.spelling("10.0.0.1", 5, CACHE_NANOS));
        assertEquals("fe80::1%eth0", JvmResolver.spelling("fe80::1%eth0", 5, CACHE_NANOS));
        assertEquals("pod0", JvmResolver.spelling("pod0", 5, 0));
        assertEquals("pod0", JvmResolver.spelling("pod0", 5, -1));
    }
}
