package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDirectoryTest {
    private static final List<Path> CANDIDATES = List.of(Path.of("/a"), Path.of("/b"), Path.of("/c"));

    private final Properties properties = new Properties();

    @Test
    void takesTheFirstUsableDirectoryAndKeepsTheUsersChoiceForALibrary() {
        properties.setProperty("jna.tmpdir", "/mine");
        TemporaryDirectory.choose(CANDIDATES, path -> path.endsWith("a") ? "is mounted noexec" : null, properties);
        assertEquals(
                Map.of(
                        "java.io.tmpdir", "/b",
                        "io.netty.native.workdir", "/b",
                        "ZstdTempFolder", "/b",
                        "jna.tmpdir", "/mine"),
                properties);
    }

    @Test
    void changesNothingIfNoDirectoryIsUsable() {
        TemporaryDirectory.choose(CANDIDATES, path -> "is almost full", properties);
        assertTrue(properties.isEmpty());
    }

    @Test
    void namesTheDirectoryAndNotTheProbe(@TempDir Path parent) {
        Path absent = parent.resolve("absent");
        assertEquals(
                "cannot be written (no such file or directory: " + absent + ")", TemporaryDirectory.problem(absent));
    }
}
