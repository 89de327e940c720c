package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverflowDirectoryTest {
    @TempDir
    Path state;

    @TempDir
    Path memory;

    @BeforeEach
    void createLock() throws IOException {
        Files.createFile(state.resolve("lock"));
    }

    private OverflowDirectory newDirectory() {
        return new OverflowDirectory(state, List.of(memory.resolve("absent"), memory));
    }

    @Test
    void nextProcessRemovesWhatAKilledOneLeft() throws IOException {
        Path left = newDirectory().path();
        assertEquals(memory, left.getParent());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(left)));
        Files.createDirectories(left.resolve("cache/bundle1"));
        Files.createSymbolicLink(left.resolve("link"), state);
        newDirectory().remove();
        assertFalse(Files.exists(left));
        assertFalse(Files.exists(state.resolve("overflow"), LinkOption.NOFOLLOW_LINKS));
        assertTrue(Files.exists(state.resolve("lock")), "links are not followed");
    }

    @Test
    void doesNotRemoveADirectoryThatItCannotHaveCreated() throws IOException {
        Path other = Files.createDirectory(memory.resolve("other"));
        Files.createSymbolicLink(state.resolve("overflow"), other);
        newDirectory().remove();
        assertTrue(Files.exists(other));
    }
}
