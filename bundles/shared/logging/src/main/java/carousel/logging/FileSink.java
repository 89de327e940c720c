package carousel.logging;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Appends log lines to a file or to standard error, buffering a few kilobytes. Not thread-safe; writes can block. */
public final class FileSink implements LogSink, AutoCloseable {
    private static final int FLUSH_CHARACTERS = 8192;

    private final @Nullable Path path;
    private final LineFormat format;
    private final long limitBytes;
    private final int olderFiles;
    private final StringBuilder buffer = new StringBuilder();
    private FileChannel channel;
    private long sizeBytes;
    private boolean endsWithPartialLine;

    private FileSink(@Nullable Path path, FileChannel channel, LineFormat format, long limitBytes, int olderFiles)
            throws IOException {
        this.path = path;
        this.channel = channel;
        this.format = format;
        this.limitBytes = limitBytes;
        this.olderFiles = olderFiles;
        sizeBytes = limitBytes == Long.MAX_VALUE ? 0 : channel.size();
    }

    /**
     * Opens a file that is rotated externally; see {@link #reopen}. Creates the file if needed, but not its directory.
     *
     * @throws IOException if the file cannot be opened
     */
    public static FileSink append(Path path, LineFormat format) throws IOException {
        return new FileSink(path, open(path), format, Long.MAX_VALUE, 0);
    }

    /**
     * Opens a file that this sink rotates. {@code FILE.1} is the most recent of the rotated files.
     *
     * @param limitBytes the size at which the file is rotated
     * @throws IOException if the file cannot be opened
     */
    public static FileSink rolling(Path path, LineFormat format, long limitBytes, int olderFiles) throws IOException {
        return new FileSink(path, open(path), format, limitBytes, olderFiles);
    }

    /**
     * Returns a sink that writes directly to the standard error descriptor. It bypasses {@code System.err}, which Gogo
     * redirects for shell threads; log lines would otherwise appear in a user's session.
     */
    public static FileSink standardError(LineFormat format) {
        try {
            return new FileSink(null, new FileOutputStream(FileDescriptor.err).getChannel(), format, Long.MAX_VALUE, 0);
        } catch (IOException e) {
            throw new AssertionError("opening standard error performs no I/O", e);
        }
    }

    private static FileChannel open(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }

    @Override
    public String name() {
        return path == null ? "standard error" : path.toString();
    }

    @Override
    public void write(LogLine line) throws IOException {
        format.append(buffer, line);
        if (buffer.length() >= FLUSH_CHARACTERS) {
            flush();
        }
    }

    @Override
    public void flush() throws IOException {
        if (buffer.isEmpty()) {
            return;
        }
        if (!channel.isOpen() && path != null) {
            retryOpen(path);
        }
        writeBuffer();
        if (sizeBytes >= limitBytes) {
            roll();
        }
    }

    /** Retries opening the file. If that fails, the buffered lines are discarded so that they do not accumulate. */
    private void retryOpen(Path missing) throws IOException {
        try {
            channel = open(missing);
        } catch (IOException e) {
            buffer.setLength(0);
            throw e;
        }
    }

    private void roll() throws IOException {
        if (path == null) {
            return;
        }
        for (int number = olderFiles; number > 0; number--) {
            Path from = number == 1 ? path : numbered(path, number - 1);
            if (Files.exists(from)) {
                Files.move(from, numbered(path, number), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        reopen();
        sizeBytes = 0;
    }

    private static Path numbered(Path path, int number) {
        return path.resolveSibling(path.getFileName() + "." + number);
    }

    /**
     * Writes the buffered lines to the old file, closes it and reopens the path. If the open fails, the next flush
     * retries. Must be called on the log thread; see {@link NodeLog#runAfterQueuedLines}.
     *
     * @throws IOException if lines were lost or the file cannot be opened
     */
    public void reopen() throws IOException {
        if (path == null) {
            return;
        }
        if (channel.isOpen()) {
            close();
        }
        channel = open(path);
    }

    /**
     * Writes the buffered lines. If the disk is full, the unwritten text is lost. If that leaves an incomplete line in
     * the file, the next write starts with a line break.
     */
    private void writeBuffer() throws IOException {
        String text = endsWithPartialLine ? "\n" + buffer : buffer.toString();
        buffer.setLength(0);
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
        try {
            while (bytes.hasRemaining()) {
                sizeBytes += channel.write(bytes);
            }
        } finally {
            if (bytes.position() > 0) {
                endsWithPartialLine = bytes.get(bytes.position() - 1) != '\n';
            }
        }
    }

    /** Flushes and closes the file. Does nothing for standard error. Must be called on the log thread. */
    @Override
    public void close() throws IOException {
        if (path != null) {
            try (FileChannel old = channel) {
                if (old.isOpen()) {
                    writeBuffer();
                }
            }
        }
    }
}
