package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.totem.RingId;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import carousel.service.sam.internal.singleton.token.TokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the real files of the fencing token and of the modes, and what a restore puts into them. */
class StorageRulesTest {
    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final Mode DISABLED = new Mode(Kind.DISABLED, "db");

    @TempDir
    Path directory;

    private static void restore(Path machine, String time, String key, String name) throws IOException {
        Files.createDirectories(machine);
        RestoredState.of(new TreeMap<>(Map.of("restored.time", time, "restored." + key, name, "totem.version", "2")))
                .copyTo(new TokenFile(machine), new MaintenanceFile(machine));
    }

    private Path restore(String machine, long timeMillis) throws IOException {
        restore(directory.resolve(machine), Long.toString(timeMillis), "disabled_0", "db");
        return directory.resolve(machine);
    }

    private static long nextToken(Path machine, long sequence, long clockMillis) throws IOException {
        FencingTokens tokens = new FencingTokens(new AtomicLong(), new TokenFile(machine).read(), () -> clockMillis);
        tokens.observeRing(new RingId(1, sequence));
        return tokens.next();
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 1_000_000, 1L << 29, 1L << 35, 1L << 36, -1})
    void tokensRiseAfterARestoreWhateverTheLostRingHadReached(long sequence) throws IOException {
        long lost = nextToken(directory, sequence, NOW_MILLIS);

        assertTrue(nextToken(restore("new", NOW_MILLIS + 1000), 4, 0) > lost);
    }

    @Test
    void tokensRiseWithTheClockAfterARestoreAndAcrossTheNextOne() throws IOException {
        long first = nextToken(restore("a", NOW_MILLIS), 4, NOW_MILLIS + 1000);
        long last = nextToken(restore("b", NOW_MILLIS), 1L << 35, NOW_MILLIS + 2000);

        assertTrue(last > first);
        assertTrue(nextToken(restore("c", NOW_MILLIS + 3000), 4, 0) > last);
    }

    @Test
    void restoredModesHoldUntilTheyAreChangedEvenIfANodeJoinsLater() throws IOException {
        Path early = restore("early", NOW_MILLIS);
        MaintenanceFile file = new MaintenanceFile(early);
        assertEquals(Set.of("db"), file.read().state().disabled());
        long token = nextToken(early, 4, 0);
        file.write(MaintenanceModes.of(DISABLED, new Setting(0, token))).join();
        new TokenFile(early).write(token).join();

        restore("early", NOW_MILLIS);
        MaintenanceModes late = new MaintenanceFile(restore("late", NOW_MILLIS)).read();

        assertEquals(MaintenanceState.NONE, late.merge(file.read()).state());
        assertEquals(token, new TokenFile(early).read());
    }

    @Test
    void reusedMachineKeepsItsOwnModes() throws IOException {
        restore(directory, "1", "disabled_0", "db");
        restore(directory, "2", "frozen_0", "web");

        assertEquals(
                new MaintenanceState(Set.of(), Set.of("db"), Set.of("web"), Map.of()),
                new MaintenanceFile(directory).read().state());
    }

    @ParameterizedTest
    @CsvSource({"'', frozen_0, db", "-1, frozen_0, db", "1, disable_0, db", "1, frozen_0, a b"})
    void rejectsADamagedSection(String time, String key, String name) {
        assertThrows(IOException.class, () -> restore(directory, time, key, name));
    }

    @Test
    void writesNothingWithoutARestore() throws IOException {
        RestoredState.NONE.copyTo(new TokenFile(directory), new MaintenanceFile(directory));

        assertEquals(0, directory.toFile().list().length);
    }

    @Test
    void failedWriteOrReadIsNoSuccess() throws IOException {
        Path broken = Files.createFile(directory.resolve("file"));

        assertThrows(CompletionException.class, new TokenFile(broken).write(1)::join);
        assertThrows(CompletionException.class, new MaintenanceFile(broken).write(MaintenanceModes.NONE)::join);
        Files.createDirectory(directory.resolve(".fencing-token"));
        Files.createDirectory(directory.resolve(".maintenance"));
        assertThrows(IOException.class, new TokenFile(directory)::read);
        assertThrows(IOException.class, new MaintenanceFile(directory)::read);
    }
}
