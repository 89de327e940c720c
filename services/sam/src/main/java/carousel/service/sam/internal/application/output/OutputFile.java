package carousel.service.sam.internal.application.output;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that receives an application's standard output and error. Unlike a pipe, it needs no reader for the
 * application to keep running. When it exceeds the size limit, its tail is copied to {@code .1} and it is truncated.
 */
public record OutputFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    public static final String NAME = "output.log";

    private static final long MAX_BYTES = 1 << 20;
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
            boolean isTruncated = sizeBytes() - beginBytes > LAST_BYTES;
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
     * Rotates the file if it is too large, by copying its tail and truncating it. The application writes in append
     * mode, so its next output goes to the start of the emptied file.
     *
     * @return whether the file was truncated
     */
    boolean trim() {
        try {
            if (sizeBytes() <= MAX_BYTES) {
                return false;
            }
            Files.write(rotated(), tail(0, MAX_BYTES));
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                file.truncate(0);
            }
            return true;
        } catch (IOException e) {
            LOG.warn("Cannot rotate {}, so it keeps growing: {}", path, e.getMessage());
            return false;
        }
    }
}
