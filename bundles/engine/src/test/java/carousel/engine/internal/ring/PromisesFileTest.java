package carousel.engine.internal.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.OpenPromises;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromisesFileTest {
    private static final OpenPromises PROMISES = new OpenPromises(4584, Map.of(2, 10L, -1, -2L));

    @TempDir
    Path state;

    @BeforeEach
    void stopCleanly() throws IOException {
        try (RingIdFile store = new RingIdFile(state, 1, 60, 60_000, RingIdFile.newWriter())) {
            store.load();
            store.store(14);
            store.storePromises(PROMISES);
        }
    }

    private Optional<OpenPromises> start() throws IOException {
        try (RingIdFile store = new RingIdFile(state, 1)) {
            store.load();
            return store.loadPromises();
        }
    }

    @Test
    void onlyTheNextProcessGetsThePromises() throws IOException {
        assertEquals(PROMISES.lastRingByHolder(), start().orElseThrow().lastRingByHolder());
        assertEquals(Optional.empty(), start());
    }

    @Test
    void stopWithoutOpenPromisesIsNoCrash() {
        PromisesFile file = new PromisesFile(state.resolve("promises_1"));
        OpenPromises none = new OpenPromises(0, Map.of());
        Uptime now = new Uptime(new UUID(0, 5), new UUID(7, 1), 0, 50_000);

        file.write(14, none, now);

        assertEquals(Optional.of(none), file.take(14, now));
    }

    @Test
    void ringOfAReleaseThatIgnoresTheFileMakesItVoid() throws IOException {
        try (RingIdFile earlierRelease = new RingIdFile(state, 1, 60, 60_000, RingIdFile.newWriter())) {
            earlierRelease.store(earlierRelease.load() + 5);
        }

        assertEquals(Optional.empty(), start());
    }

    @Test
    void truncatedOrDamagedFileCountsAsACrash() throws IOException {
        Path file = state.resolve("promises_1");
        byte[] whole = Files.readAllBytes(file);

        for (int i = 0; i < whole.length; i++) {
            Files.write(file, Arrays.copyOf(whole, i));
            assertEquals(Optional.empty(), start());
            byte[] damaged = whole.clone();
            damaged[i] ^= 1;
            Files.write(file, damaged);
            assertEquals(Optional.empty(), start());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "same boot, 5, 5, 1, 0, 51000, 3594",
        "long stop, 5, 5, 1, 0, 99000, 0",
        "clock behind, 5, 5, 1, 0, 1000, 4584",
        "reboot, 5, 5, 2, 0, 9000, 0",
        "reboot of a container, 5, 5, 2, 98000, 99000, 3594",
        "another machine, 5, 6, 2, 0, 99000, 4584",
        "unknown machines, 0, 0, 2, 0, 99000, 4584"
    })
    void onlyTimeThatHasCertainlyPassedShortensThePromises(
            String name,
            long machineAtStop,
            long machine,
            long boot,
            long bootMillis,
            long uptimeMillis,
            long remainingMillis) {
        PromisesFile file = new PromisesFile(state.resolve("promises_1"));
        file.write(14, PROMISES, new Uptime(new UUID(0, machineAtStop), new UUID(7, 1), 0, 50_000));
        Uptime start = new Uptime(new UUID(0, machine), new UUID(7, boot), bootMillis, uptimeMillis);
        assertEquals(remainingMillis, file.take(14, start).orElseThrow().remainingMillis(), name);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readsTheKernelsClock() {
        Uptime now = Uptime.now();
        assertTrue(now.millis() > 0);
        assertEquals(!now.machineId().equals(Uptime.NO_ID), now.bootMillis() < now.millis(), now::toString);
    }
}
