package carousel.launcher;

import carousel.text.ConfigParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Lets the launcher read corosync.conf before the engine does, which reports all problems of the file. */
final class ConfigurationPreview {
    private static final int MAX_BYTES = 4 << 20;

    private ConfigurationPreview() {}

    /** Returns a parser for the file. Rejects a pipe, which the engine could not read again. */
    static ConfigParser open(Path configuration) throws IOException {
        if (!Files.isRegularFile(configuration) || Files.size(configuration) > MAX_BYTES) {
            throw new IOException(configuration + " is not a regular file, or is too large");
        }
        return new ConfigParser(Files.readAllBytes(configuration));
    }
}
