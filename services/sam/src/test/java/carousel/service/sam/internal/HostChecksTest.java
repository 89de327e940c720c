package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import carousel.api.sam.Application;
import carousel.itest.doubles.ManualLoop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostChecksTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<CompletableFuture<String>> probes = new ArrayList<>();
    private final HostChecks checks = new HostChecks(loop, application -> {
        probes.add(new CompletableFuture<>());
        return probes.get(probes.size() - 1);
    });

    private CompletableFuture<Map<String, String>> query() {
        return checks.addTo(
                CompletableFuture.completedFuture(Map.of("db", "")), List.of(Application.of("db", List.of("true"))));
    }

    @Test
    void resultExpiresAndAHangingCheckGivesNone() {
        assertFalse(query().isDone());
        probes.get(0).complete("there is no program");
        assertEquals(Map.of("db", "There is no program."), query().getNow(Map.of()));
        for (int i = 0; i < 2; i++) {
            loop.advanceMillis(5000);
            assertFalse(query().isDone());
        }
        assertEquals(2, probes.size());
    }

    @Test
    void anotherDirectoryIsAnotherHost(@TempDir Path one, @TempDir Path other) {
        assertEquals(HostId.of(one), HostId.of(one));
        assertNotEquals(HostId.of(one), HostId.of(other));
    }
}
