package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleInstallerTest {
    @TempDir
    Path directory;

    @Test
    void startsOnlyListedBundles() throws Exception {
        Path older = Files.writeString(directory.resolve("engine-1.0.0.jar"), "");
        Path newer = Files.writeString(directory.resolve("engine-1.1.0.jar"), "");
        assertEquals(List.of(older, newer), BundleInstaller.jars(directory), "without a list, all");
        Files.writeString(directory.resolve("LIST"), "engine-1.1.0.jar\nabsent-1.1.0.jar\n");
        assertEquals(List.of(directory.resolve("absent-1.1.0.jar"), newer), BundleInstaller.jars(directory));
    }
}
