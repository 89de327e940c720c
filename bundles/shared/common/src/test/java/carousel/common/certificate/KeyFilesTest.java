package carousel.common.certificate;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFilesTest {
    @TempDir
    Path directory;

    @Test
    void readsKeyFile() throws IOException {
        Path file = Files.write(directory.resolve("authkey"), new byte[256]);
        assertArrayEquals(new byte[256], KeyFiles.read(file));
    }

    @Test
    void reportsMissingOrShortKeyFile() throws IOException {
        String absent = directory.resolve("none").toString();
        IOException missing = assertThrows(IOException.class, () -> KeyFiles.read(Path.of(absent)));
        assertTrue(String.valueOf(missing.getMessage()).startsWith(absent + " cannot be read ("), missing::toString);
        String shortFile =
                Files.write(directory.resolve("short"), new byte[100]).toString();
        IOException tooShort = assertThrows(IOException.class, () -> KeyFiles.read(Path.of(shortFile)));
        assertEquals(shortFile + " has 100 bytes, expected at least 128.", tooShort.getMessage());
    }
}
