package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.os.SystemCallException;
import carousel.api.internal.os.Watchdogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file stands for the device. */
class LibCWatchdogsTest {
    @TempDir
    Path directory;

    @Test
    void keeperInheritsOnlyTheOpenDevice() throws Exception {
        Path device = Files.createFile(directory.resolve("watchdog"));
        Watchdogs.Watchdog watchdog = new LibCWatchdogs().open(device, 10);
        watchdog.keepAlive();
        Watchdogs.Keeper keeper = watchdog.share(List.of("sh", "-c", "printf k >&3; echo ready; read line"));
        while (!keeper.output().equals("ready\n")) {
            assertTrue(keeper.isRunning(), keeper.output());
            Thread.sleep(10);
        }
        Path descriptors = Path.of("/proc/" + keeper.pid() + "/fd");
        try (Stream<Path> open = Files.list(descriptors)) {
            assertEquals(4, open.count());
        }
        keeper.kill();
        assertFalse(keeper.isRunning());
        assertFalse(Files.exists(descriptors));
        watchdog.close();
        assertArrayEquals(new byte[] {0, 'k', 'V'}, Files.readAllBytes(device), "both have one file position");
    }

    @Test
    void reportsAKeeperThatFails() throws Exception {
        Watchdogs.Watchdog watchdog = new LibCWatchdogs().open(Files.createFile(directory.resolve("watchdog")), 10);
        assertThrows(SystemCallException.class, () -> watchdog.share(List.of(directory + "/missing")));
        Watchdogs.Keeper keeper = watchdog.share(List.of("sh", "-c", "echo denied >&2"));
        while (keeper.isRunning()) {
            Thread.sleep(10);
        }
        assertEquals("denied\n", keeper.output());
        keeper.kill();
        watchdog.close();
    }

    @Test
    void writesKeepaliveAndMagicClose() throws Exception {
        Path device = Files.createFile(directory.resolve("watchdog"));
        Watchdogs.Watchdog watchdog = new LibCWatchdogs().open(device, 10);
        assertEquals(0, watchdog.timeoutSeconds(), "a file has none");
        watchdog.keepAlive();
        watchdog.keepAlive();
        watchdog.close();
        assertArrayEquals(new byte[] {0, 0, 'V'}, Files.readAllBytes(device));
        assertThrows(SystemCallException.class, () -> new LibCWatchdogs().open(directory.resolve("none"), 10));
    }
}
