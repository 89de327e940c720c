package carousel.service.notify.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HostNameResolverTest {
    private static final String ADDRESS = "192.0.2.1";

    @Test
    void keepsTheLastKnownNameWhenALookupFails() {
        Queue<String> answers = new ArrayDeque<>(List.of(ADDRESS, "one.example", ADDRESS, "renamed.example"));
        HostNameResolver names =
                new HostNameResolver(address -> answers.remove(), Runnable::run, Duration.ofMinutes(1));
        for (String expected : List.of(ADDRESS, "one.example", "one.example", "renamed.example")) {
            assertEquals(expected, names.of(ADDRESS).join());
        }
    }

    @Test
    void stalledLookupYieldsTheAddressAndIsNotRepeated() {
        Queue<Runnable> stalled = new ArrayDeque<>();
        HostNameResolver names = new HostNameResolver(address -> "one.example", stalled::add, Duration.ofMillis(1));
        assertEquals(ADDRESS, names.of(ADDRESS).join());
        assertEquals(ADDRESS, names.of(ADDRESS).join());
        assertEquals(1, stalled.size());
        stalled.remove().run();
        assertEquals("one.example", names.of(ADDRESS).join());
    }
}
