package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.os.SystemCallException;
import carousel.api.os.Watchdogs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file stands for the device. */
class LibCWatchdogsTest {
    @TempDir
    Path directory;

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
