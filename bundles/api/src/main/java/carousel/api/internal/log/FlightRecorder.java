package carousel.api.internal.log;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Records the most recent log messages of all subsystems down to trace level, regardless of the configured log levels.
 * Corosync calls this the blackbox ({@code logging.blackbox} in corosync.conf(5); logging reference 7). This service is
 * thread-safe.
 */
@ProviderType
public interface FlightRecorder {
    /**
     * Writes the recorded messages asynchronously to the file {@code fdata-TIME-PID}, which {@code qb-blackbox} can
     * read. The symbolic link {@code fdata} in the same directory is updated to point to the file. If recording is
     * disabled, the file contains only a header and the link is not changed.
     *
     * @param directory an existing directory, usually the node's state directory
     * @return a future for the path of the file, completed on the thread that writes the log. It fails with an {@link
     *     java.io.UncheckedIOException} if the file cannot be written
     */
    CompletableFuture<Path> dump(Path directory);
}
