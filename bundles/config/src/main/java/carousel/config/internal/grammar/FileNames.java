package carousel.config.internal.grammar;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Converts file names in the configuration to paths. */
public final class FileNames {
    private FileNames() {}

    /** Returns the path, or null if the string is empty or not a valid path. */
    public static @Nullable Path path(String text) {
        try {
            return text.isEmpty() ? null : Path.of(text);
        } catch (InvalidPathException e) {
            return null;
        }
    }
}
