package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PinsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "/", "/etc", "../other", "maglev.1"})
    void keepsDirectoryInsideFileSystemForAnyDeviceName(String device) {
        Path own = Pins.directory(directory, device);
        assertEquals(directory, own.normalize().getParent());
        assertFalse(own.getFileName().toString().contains("."), "the file system takes no dots");
    }

    @Test
    void removesDirectoryWithoutFollowingLinks() throws IOException {
        Path kept = Files.createDirectories(directory.resolve("kept"));
        Path file = Files.createFile(kept.resolve("file"));
        Path own = directory.resolve("own");
        Files.createDirectories(own.resolve("maps-1"));
        Files.createFile(own.resolve("maps-1").resolve("backends"));
        Files.createSymbolicLink(own.resolve("link"), kept);
        Pins.remove(own);
        assertFalse(Files.exists(own));
        assertTrue(Files.exists(file));
        Pins.remove(own); // succeeds for a missing directory
    }

    @Test
    void explainsHowToMountBpfFileSystem() {
        IOException failure = assertThrows(IOException.class, () -> Pins.requireFileSystem(directory));
        assertEquals(
                directory
                        + " is not a BPF file system, which maglev.persistent requires. Mount one with \"mount -t bpf bpf "
                        + directory + "\".",
                failure.getMessage());
    }
}
