package carousel.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeyTest {
    @TempDir
    Path folder;

    @Test
    void readsTheFile() throws IOException {
        Path file = Files.write(folder.resolve("authkey"), new byte[256]);
        assertArrayEquals(new byte[256], ClusterKey.in(file));
    }

    @Test
    void saysWhatIsWrongWithIt() throws IOException {
        String absent = folder.resolve("none").toString();
        IOException missing = assertThrows(IOException.class, () -> ClusterKey.in(Path.of(absent)));
        assertTrue(String.valueOf(missing.getMessage()).startsWith(absent + " cannot be read ("), missing::toString);
        String shortFile = Files.write(folder.resolve("short"), new byte[100]).toString();
        IOException tooShort = assertThrows(IOException.class, () -> ClusterKey.in(Path.of(shortFile)));
        assertEquals(shortFile + " has 100 bytes, expected at least 128.", tooShort.getMessage());
    }
}
