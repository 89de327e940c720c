package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedCacheTest {
    @TempDir
    Path directory;

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private List<String> files(String root) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(root))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.resolve(root).relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void replacesExistingCache() throws IOException {
        write("prepared/bundle1/bundle.info", "one");
        write("prepared/bundle1/version0.0/revision.location", "there");
        write("cache/bundle1/bundle.info", "old");
        write("cache/bundle2/data/left", "behind");
        assertTrue(PreparedCache.restore(directory.resolve("prepared"), directory.resolve("cache")));
        assertEquals(List.of("bundle1/bundle.info", "bundle1/version0.0/revision.location"), files("cache"));
        assertEquals("one", Files.readString(directory.resolve("cache/bundle1/bundle.info")));
        Files.writeString(directory.resolve("cache/bundle1/bundle.info"), "changed");
        assertEquals("one", Files.readString(directory.resolve("prepared/bundle1/bundle.info")), "the original stays");
    }

    @Test
    void failsIfPreparedCacheIsMissing() {
        assertFalse(PreparedCache.restore(directory.resolve("absent"), directory.resolve("cache")));
        assertFalse(Files.exists(directory.resolve("cache")));
    }
}
