package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledFilesTest {
    @TempDir
    Path directory;

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    @Test
    void reportsReplacedAndRemovedCodeButNoCaches() throws IOException {
        Path helper = write("jdk/lib/jspawnhelper", "old");
        Path bundle = write("home/bundles/a.jar", "old");
        Path leftover = write("home/bundles/earlier.jar", "old");
        write("home/bundles/LIST", "a.jar\n");
        write("jdk/lib/server/classes.jsa", "old");
        Supplier<Map<String, String>> replaced =
                InstalledFiles.watch(directory.resolve("jdk"), directory.resolve("home"));

        write("jdk/lib/server/classes.jsa", "rebuilt");
        Files.delete(leftover);
        assertEquals(Map.of(), replaced.get());

        Path update = write("update", "new");
        Files.setLastModifiedTime(update, Files.getLastModifiedTime(helper));
        Files.move(update, helper, StandardCopyOption.REPLACE_EXISTING);
        assertEquals(Map.of("java", helper.toString()), replaced.get());

        Files.delete(bundle);
        assertEquals(Map.of("java", helper.toString(), "carousel", bundle.toString()), replaced.get());
    }
}
