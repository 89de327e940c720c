package carousel.service.mon.internal;

import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the state directory that the watchdog is armed, so that the next process can detect a crash. The marker is
 * an empty file named {@code watchdog-armed.BOOT_ID.TIMEOUT}: it needs no block of a full disk and cannot be written
 * halfway. It needs no fsync either, because it has no meaning after a reboot.
 *
 * <p>All methods access the disk and log their failures.
 */
final class ArmedMarker {
    private static final Logger LOG = LoggerFactory.getLogger("WD");
    private static final String PREFIX = "watchdog-armed.";

    private final Path directory;
    private final Path bootIdFile;

    ArmedMarker(Path directory, Path bootIdFile) {
        this.directory = directory;
        this.bootIdFile = bootIdFile;
    }

    /** Returns the timeout of a watchdog that was armed since the last boot and not disarmed, or 0 if there is none. */
    int armedTimeoutSeconds() {
        String prefix = prefixOfThisBoot();
        return markers().stream()
                .map(marker -> marker.getFileName().toString())
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .mapToInt(Integer::parseInt)
                .max()
                .orElse(0);
    }

    /** Returns whether the directory is readable and has no marker. */
    boolean isAbsent() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            return !files.iterator().hasNext();
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Cannot search {}: {}", directory, FileErrors.reason(e));
            return false;
        }
    }

    /** Creates the marker, and then deletes all others. */
    void write(int timeoutSeconds) {
        Path marker = directory.resolve(prefixOfThisBoot() + timeoutSeconds);
        try {
            Files.write(marker, new byte[0]);
            markers().stream().filter(other -> !other.equals(marker)).forEach(ArmedMarker::delete);
        } catch (IOException e) {
            LOG.error(
                    "Cannot create {}, which records that the watchdog is armed: {}."
                            + " If the node crashes and is restarted quickly, the watchdog may not reset"
                            + " this machine. Repair the state directory and restart the node.",
                    marker,
                    FileErrors.reason(e));
        }
    }

    void clear() {
        markers().forEach(ArmedMarker::delete);
    }

    private static void delete(Path marker) {
        try {
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot delete {}: {}. Repair the state directory; otherwise the next start may assume that the"
                            + " watchdog is still armed, and wait before opening it.",
                    marker,
                    FileErrors.reason(e));
        }
    }

    private List<Path> markers() {
        List<Path> markers = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            files.forEach(markers::add);
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn(
                    "Cannot search {} for the file that shows whether the previous process left the watchdog armed:"
                            + " {}",
                    directory,
                    FileErrors.reason(e));
        }
        return markers;
    }

    private String prefixOfThisBoot() {
        try {
            return PREFIX + Files.readString(bootIdFile).strip() + ".";
        } catch (IOException e) {
            // Without a boot id, a marker from before a reboot looks like a current one. The only harm is that the node
            // waits needlessly before it opens the watchdog.
            LOG.debug("Cannot read {}: {}", bootIdFile, FileErrors.reason(e));
            return PREFIX + "unknown.";
        }
    }
}
