package carousel.recorder.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes flight data (blackbox) files in Corosync's format (logging reference 7): a header, the state of libqb's ring
 * buffer, and the buffer. The files have the same names and size as Corosync's, but are sparse.
 */
final class FlightDataFile {
    private static final int MAX_FILES = 10;
    private static final String LINK = "fdata";
    private static final Pattern FILE_NAME = Pattern.compile(LINK + "-\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d-\\d+");
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final int[] HEADER = {0, 0xCCBBCCBB, 0xBBCCBBCC, 2, 0};

    /** The ring buffer's size in 32-bit words: Corosync's 8 MiB plus the page that libqb adds. */
    private static final int BUFFER_WORDS = (FlightRecording.CAPACITY_BYTES + 4096) / Integer.BYTES;

    private static final int BUFFER_VERSION = 1;
    private static final int STATE_WORDS = 5;

    private FlightDataFile() {}

    /**
     * @param recording null if recording is off; the file then has only a header, and the symbolic link is not updated
     * @param processId the process that made the recording
     * @param time the time in the file's name; a file from the same second is replaced
     */
    static Path write(Path directory, @Nullable FlightRecords recording, long processId, LocalDateTime time)
            throws IOException {
        Path file = directory.resolve(LINK + "-" + NAME.format(time) + "-" + processId);
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer header = ByteBuffer.allocate((HEADER.length + STATE_WORDS) * Integer.BYTES)
                    .order(ByteOrder.nativeOrder());
            for (int word : HEADER) {
                header.putInt(word);
            }
            if (recording != null) {
                putState(header, recording.lengthBytes() / Integer.BYTES);
            }
            channel.write(header.flip());
            if (recording != null) {
                recording.writeTo(channel);
                long end = (long) (HEADER.length + STATE_WORDS + BUFFER_WORDS) * Integer.BYTES;
                channel.write(ByteBuffer.allocate(1), end - 1);
            }
        }
        if (recording != null) {
            link(directory, file);
        }
        deleteOldFiles(directory, file);
        return file;
    }

    /** Deletes the oldest files beyond the limit, but neither the new file nor the one that the link names. */
    private static void deleteOldFiles(Path directory, Path newest) {
        Path link = directory.resolve(LINK);
        try (Stream<Path> entries = Files.list(directory)) {
            Path linked =
                    Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).getFileName() : link;
            List<Path> surplus = entries.filter(file ->
                            FILE_NAME.matcher(file.getFileName().toString()).matches())
                    .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !file.equals(newest))
                    .sorted(Comparator.comparing(
                                    (Path file) -> file.getFileName().equals(linked))
                            .thenComparingLong(file -> file.toFile().lastModified())
                            .thenComparing(Comparator.naturalOrder())
                            .reversed())
                    .skip(MAX_FILES - 1)
                    .toList();
            for (Path file : surplus) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LoggerFactory.getLogger("MAIN")
                    .warn("Old flight data in {} cannot be deleted: {}", directory, e.toString());
        }
    }

    /**
     * Writes the ring buffer's state: the read position is at the start, and the write position is after the records.
     */
    private static void putState(ByteBuffer header, int usedWords) {
        header.putInt(BUFFER_WORDS).putInt(usedWords).putInt(0).putInt(BUFFER_VERSION);
        header.putInt(BUFFER_WORDS + usedWords + BUFFER_VERSION); // checksum
    }

    /** Replaces the symbolic link atomically, so that a reader always finds either the old or the new file. */
    private static void link(Path directory, Path file) throws IOException {
        Path temporary =
                directory.resolve("." + LINK + "-" + ProcessHandle.current().pid());
        Files.deleteIfExists(temporary);
        Files.createSymbolicLink(temporary, file.toAbsolutePath());
        Files.move(temporary, directory.resolve(LINK), StandardCopyOption.ATOMIC_MOVE);
    }
}
