package carousel.launcher;

import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the ring ids and the tracked expected votes over from the state directory of the systemd unit of version
 * 0.1.0 to that of later units.
 *
 * <p>The higher number wins: a ring id must never repeat, and too few expected votes could make a minority quorate. The
 * old directory is not changed, so a rollback finds its state. A copy of each migrated file records that it is done;
 * otherwise expected votes that the administrator lowers later would be raised again at every start.
 */
final class StateMigration {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final Path OLD_DIRECTORY = Path.of("/var/lib/carousel");
    private static final Path NEW_DIRECTORY = Path.of("/var/lib/corosync");
    private static final String MIGRATED = "migrated-from-0.1.0";
    private static final String EXPECTED_VOTES = "ev_tracking";
    private static final Pattern STATE_FILE = Pattern.compile("ringid_\\d+|" + EXPECTED_VOTES);

    private StateMigration() {}

    /** Migrates the old state if the node uses {@code /var/lib/corosync}. Logs a failure; the next start retries. */
    static void runFor(Path stateDirectory) {
        try {
            if (Files.isDirectory(OLD_DIRECTORY)
                    && Files.isDirectory(NEW_DIRECTORY)
                    && Files.isSameFile(stateDirectory, NEW_DIRECTORY)) {
                migrate(OLD_DIRECTORY, stateDirectory);
            }
        } catch (IOException e) {
            LOG.error(
                    "Cannot migrate the ring ids and expected votes from {} to {}: {}. The node starts without them;"
                            + " fix the cause and restart it.",
                    OLD_DIRECTORY,
                    NEW_DIRECTORY,
                    NodeFailure.reason(e));
        }
    }

    static void migrate(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (STATE_FILE.matcher(name).matches()) {
                    migrateFile(file, to, name);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void migrateFile(Path source, Path to, String name) throws IOException {
        int lengthBytes = name.equals(EXPECTED_VOTES) ? Integer.BYTES : Long.BYTES;
        byte[] old = read(source, lengthBytes);
        Path record = to.resolve(MIGRATED).resolve(name);
        if (Arrays.equals(old, read(record, lengthBytes))) {
            return;
        }
        Path target = to.resolve(name);
        long current = number(read(target, lengthBytes));
        // Keep the target's expected votes if its file is newer, because the administrator may have lowered them. A
        // value of 0 is only Corosync's placeholder and is always replaced.
        boolean isSuperseded = name.equals(EXPECTED_VOTES)
                && current > 0
                && Files.getLastModifiedTime(target).compareTo(Files.getLastModifiedTime(source)) > 0;
        if (!isSuperseded && Long.compareUnsigned(number(old), current) > 0) {
            AtomicFiles.writeDurable(target, old);
            LOG.info("Migrated the state file {} (value {}) to {}", source, Long.toUnsignedString(number(old)), target);
        }
        Files.createDirectories(to.resolve(MIGRATED));
        AtomicFiles.writeDurable(record, old);
    }

    /** Reads a state file. A missing or short file yields zeros, which is how the node interprets it too. */
    private static byte[] read(Path file, int lengthBytes) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) < lengthBytes) {
            return new byte[lengthBytes];
        }
        try (var input = Files.newInputStream(file)) {
            return input.readNBytes(lengthBytes);
        }
    }

    private static long number(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        return bytes.length == Integer.BYTES ? Integer.toUnsignedLong(buffer.getInt()) : buffer.getLong();
    }
}
