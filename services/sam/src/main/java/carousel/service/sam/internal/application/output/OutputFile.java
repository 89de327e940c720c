package carousel.service.sam.internal.application.output;

import carousel.common.process.Program;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that receives an application's standard output and error. Unlike a pipe, it needs no reader for the
 * application to keep running. When it exceeds the size limit, its content moves to {@code .1}.
 */
public record OutputFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    public static final String NAME = "output.log";

    private static final int MAX_BYTES = 1 << 20;

    /** A file system removes only whole blocks from the start of a file, and never the last one. */
    private static final int BLOCK_BYTES = 4096;

    private static final Duration COLLAPSE_TIMEOUT = Duration.ofMinutes(1);
    private static final int LAST_BYTES = 4096;
    private static final int LAST_LINES = 10;

    /** Returns the size of the file, or 0 if it does not exist. */
    public long sizeBytes() {
        return path.toFile().length();
    }

    /** Lets a user reopen the file as {@code /dev/stdout}. Its directory stays closed to that user. */
    public void giveTo(int userId) throws IOException {
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                .close();
        Files.setAttribute(path, "unix:uid", userId);
    }

    /** Returns the last few lines after the given offset, for the log. */
    public List<String> lastLines(long beginBytes) {
        try {
            // Skip a truncated first line: it could start in the middle of a secret, which would escape masking.
            boolean isTruncated = sizeBytes() - beginBytes > LAST_BYTES || (beginBytes == 0 && beginsInALine());
            List<String> lines = new String(tail(beginBytes, LAST_BYTES), StandardCharsets.UTF_8)
                    .stripTrailing()
                    .lines()
                    .skip(isTruncated ? 1 : 0)
                    .toList();
            return lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns whether the first line began in the rotated file. */
    private boolean beginsInALine() throws IOException {
        return Files.exists(rotated())
                && new String(new OutputFile(rotated()).tail(0, 1), StandardCharsets.ISO_8859_1).matches("[^\n]");
    }

    private byte[] tail(long beginBytes, long maxBytes) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            long sizeBytes = file.size();
            long from = Math.max(sizeBytes - maxBytes, Math.min(beginBytes, sizeBytes));
            return Channels.newInputStream(file.position(from)).readNBytes((int) (sizeBytes - from));
        }
    }

    private Path rotated() {
        return path.resolveSibling(path.getFileName() + ".1");
    }

    /** Leaves only one file with the latest output, or none if there was no output. No process may be writing. */
    public void keepOnlyLast() throws IOException {
        if (sizeBytes() > 0) {
            Files.deleteIfExists(rotated());
        } else if (Files.exists(rotated())) {
            Files.move(rotated(), path, StandardCopyOption.REPLACE_EXISTING);
        } else {
            Files.deleteIfExists(path);
        }
    }

    /**
     * Rotates the file if it is too large. The application keeps its descriptor and writes in append mode, so the file
     * has to shrink in place.
     *
     * @return the number of bytes that were removed from its start
     */
    long trim() {
        if (sizeBytes() <= MAX_BYTES) {
            return 0;
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long endBytes = (file.size() - 1) / BLOCK_BYTES * BLOCK_BYTES;
            if (endBytes < MAX_BYTES) {
                return 0; // the application has truncated it
            }
            long beginBytes = endBytes - MAX_BYTES;
            ByteBuffer content = ByteBuffer.allocate(2 * MAX_BYTES).limit(MAX_BYTES);
            read(file.position(beginBytes), content);
            rotateLast(content);
            if (collapse(endBytes)) {
                return endBytes;
            }
            // Output between these two calls is lost, so nothing else may happen there.
            read(file, content.limit(content.capacity()));
            file.truncate(0);
            rotateLast(content);
            return beginBytes + content.position();
        } catch (IOException e) {
            LOG.warn("Cannot rotate {}, so it keeps growing: {}", path, e.getMessage());
            return 0;
        }
    }

    private static void read(FileChannel file, ByteBuffer content) throws IOException {
        int count;
        do {
            count = file.read(content);
        } while (count > 0);
    }

    private void rotateLast(ByteBuffer content) throws IOException {
        byte[] last = new byte[Math.min(content.position(), MAX_BYTES)];
        content.get(content.position() - last.length, last);
        Files.write(rotated(), last);
    }

    /**
     * Removes the start of the file. The kernel orders that with the application's writes, so none is lost.
     *
     * @return false if that is impossible, as on tmpfs and Btrfs
     * @throws IOException if the result is unknown
     */
    private boolean collapse(long bytes) throws IOException {
        List<String> command =
                List.of("fallocate", "--collapse-range", "--length", Long.toString(bytes), path.toString());
        Program.Result result;
        try {
            result = Program.of(command).discardOutput().run(COLLAPSE_TIMEOUT);
        } catch (IOException e) {
            LOG.debug("Cannot run fallocate for {}", path, e);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the supervisor is stopping");
        }
        if (result.timedOut()) {
            throw new IOException("fallocate did not finish within " + COLLAPSE_TIMEOUT.toSeconds() + " s");
        }
        return result.succeeded();
    }
}
