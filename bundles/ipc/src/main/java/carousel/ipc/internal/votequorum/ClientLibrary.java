package carousel.ipc.internal.votequorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether a client's libvotequorum supports the event that carries a quorum device's extra information. The
 * released library fails with {@code CS_ERR_LIBRARY} on an unknown event, which would stop corosync-qdevice, and the
 * protocol has no version number.
 */
final class ClientLibrary {
    private static final Logger LOG = LoggerFactory.getLogger("VOTEQ");

    /** The file name of libvotequorum in the Corosync 3 releases that lack the extra information API. */
    private static final String OLD_LIBRARY = "/libvotequorum.so.8.0.0";

    private ClientLibrary() {}

    /** Checks which libvotequorum a process has loaded. Reads {@code /proc}, so do not call it on the event loop. */
    static boolean knowsExtraInformation(int processId) {
        return knowsExtraInformation(Path.of("/proc", Integer.toUnsignedString(processId), "maps"));
    }

    /** Returns false if the process has loaded libvotequorum 8.0.0, or if its memory map cannot be read. */
    static boolean knowsExtraInformation(Path memoryMap) {
        try (Stream<String> lines = Files.lines(memoryMap, StandardCharsets.ISO_8859_1)) {
            return lines.noneMatch(line -> line.contains(OLD_LIBRARY));
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot read {}: {}", memoryMap, e.toString());
            return false;
        }
    }
}
