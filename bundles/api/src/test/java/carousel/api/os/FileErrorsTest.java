package carousel.api.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class FileErrorsTest {
    @TempDir
    Path directory;

    private static void assertReasons(String reason, String numbered, Executable operation) {
        Exception failure = assertThrows(Exception.class, operation);
        assertEquals(reason, FileErrors.reason(failure));
        assertEquals(numbered, FileErrors.numberedReason(failure));
    }

    @Test
    void reasonsMatchStrerror() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertReasons(
                "No such file or directory",
                "No such file or directory (2)",
                () -> Files.readString(directory.resolve("none")));
        assertReasons("File exists", "File exists (17)", () -> Files.createFile(file));
        assertReasons("Not a directory", "Not a directory", () -> Files.readString(file.resolve("below")));
        assertReasons("Is a directory", "Is a directory", () -> Files.readString(directory));
        assertReasons("Invalid argument", "Invalid argument (22)", () -> Path.of("\0"));
        assertEquals("Not a directory (20)", FileErrors.numberedReason(new NotDirectoryException("file")));
        assertEquals("Permission denied (13)", FileErrors.numberedReason(new AccessDeniedException("file")));
        assertEquals("IOException", FileErrors.reason(new IOException()));
    }

    @Test
    void stripsJavaSuffixFromSymlinkLoopError() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("link"));
        assertReasons(
                "Too many levels of symbolic links", "Too many levels of symbolic links", () -> Files.readString(link));
    }
}
