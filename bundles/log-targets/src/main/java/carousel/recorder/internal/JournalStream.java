package carousel.recorder.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Detects whether standard error goes to systemd's journal, which also receives the syslog messages. */
final class JournalStream {
    private JournalStream() {}

    static boolean isStandardError() {
        return isAt(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"));
    }

    /**
     * Returns whether a file is the stream that JOURNAL_STREAM identifies (systemd.exec(5)).
     *
     * @param stream the device and inode, such as {@code 8:4711}; null if the process is not a systemd service
     */
    static boolean isAt(@Nullable String stream, Path file) {
        if (stream == null) {
            return false;
        }
        try {
            Map<String, Object> attributes = Files.readAttributes(file, "unix:dev,ino");
            return stream.equals(attributes.get("dev") + ":" + attributes.get("ino"));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
