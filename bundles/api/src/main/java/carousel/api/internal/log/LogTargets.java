package carousel.api.internal.log;

import carousel.api.config.LoggingConfiguration;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Controls the destinations of the node's log: standard error, files and syslog (section {@code logging} in
 * corosync.conf(5); logging reference 1 to 6). This service is thread-safe.
 */
@ProviderType
public interface LogTargets {
    /**
     * Applies new settings, at startup or at run time. Messages logged earlier go to the old destinations. This method
     * blocks while it opens the files, but does not wait until queued messages are written.
     *
     * @throws IOException with Corosync's message if a file cannot be opened; the old settings then remain in effect
     */
    void apply(LoggingConfiguration settings) throws IOException;

    /**
     * Closes and reopens all log files by name, for log rotation ({@code corosync-cfgtool -L}). No message is lost:
     * those logged earlier go to the old files. This method does not block.
     *
     * @return a future that is completed on the thread that writes the log. It fails with an {@link
     *     java.io.UncheckedIOException} if a file cannot be opened; opening is then retried for each message
     */
    CompletableFuture<Void> reopen();
}
