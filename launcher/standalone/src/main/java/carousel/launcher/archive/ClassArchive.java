package carousel.launcher.archive;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The role of the class archive in this process. The script {@code carousel-node} sets the system properties.
 *
 * @param inUse whether the JVM has accepted the archive. All classes that the training run loaded are then in memory
 * @param trainingLog the JVM's class loading log if this is the training run of {@code carousel-archive}, or null
 * @param sharedJar the {@link SharedJar} on the class path if it matches the bundles, or null
 */
public record ClassArchive(
        boolean inUse, @Nullable Path trainingLog, @Nullable Path sharedJar) {
    /** Returns the archive's role in this process. */
    public static ClassArchive ofThisProcess() {
        Path archive = path("carousel.class-archive");
        return new ClassArchive(
                archive != null && isMapped(archive), path("carousel.loaded-classes"), path("carousel.shared-jar"));
    }

    private static @Nullable Path path(String property) {
        String value = System.getProperty(property);
        return value == null ? null : Path.of(value);
    }

    /** The JVM has no API for this. It unmaps an archive that it rejects, such as that of another JDK. */
    private static boolean isMapped(Path archive) {
        try (InputStream maps = new FileInputStream("/proc/self/maps")) {
            return new String(maps.readAllBytes(), StandardCharsets.UTF_8).contains(" " + archive + "\n");
        } catch (IOException e) {
            LoggerFactory.getLogger("MAIN").debug("Cannot determine whether the JVM uses {}", archive, e);
            return false;
        }
    }
}
