package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashKeyFileTest {
    private static final String ONE = "1".repeat(32);
    private static final String TWO = "2".repeat(32);

    @TempDir
    Path directory;

    private String keyOfNextStart(String fresh) {
        return new HashKeyFile(directory, Runnable::run).key(() -> fresh);
    }

    @Test
    void keepsKeyAcrossRestarts() throws IOException {
        assertEquals(ONE, keyOfNextStart(ONE));
        assertEquals(ONE, keyOfNextStart(TWO));
        Path file = directory.resolve("maglev_hash_key");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        Files.writeString(file, "half");
        assertEquals(TWO, keyOfNextStart(TWO));
        assertEquals(TWO, keyOfNextStart(ONE));
    }

    @Test
    void toleratesMissingDirectory() throws IOException {
        Files.delete(directory);
        assertEquals(ONE, keyOfNextStart(ONE));
        assertEquals(TWO, keyOfNextStart(TWO));
    }
}
