package carousel.recorder.internal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.BitSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores flight recorder segments in a file, so that they survive a crash. A segment that does not fit on the disk is
 * kept in memory instead.
 *
 * <p>The file is written, not mapped. A thread that waits for a stalled disk in a page fault cannot reach a safepoint,
 * so the next garbage collection would stop the event loop.
 */
final class FileSegmentStore implements SegmentStore {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final Path file;
    private final MemorySegmentStore overflow = new MemorySegmentStore();
    private final BitSet allocated = new BitSet();
    private @Nullable FileChannel channel;

    FileSegmentStore(Path file) {
        this.file = file;
    }

    @Override
    public void store(int number, ByteBuffer segment, int storedBytes) {
        if (!overflow.contains(number)) {
            try {
                storeInFile(number, segment, storedBytes);
                return;
            } catch (IOException e) {
                LOGGER.debug("Cannot write flight data to {}; keeping it in memory", file, e);
            }
        }
        overflow.store(number, segment, storedBytes);
    }

    private void storeInFile(int number, ByteBuffer segment, int storedBytes) throws IOException {
        long start = (long) number * segment.capacity();
        if (!allocated.get(number)) {
            write(ByteBuffer.allocate(1), start + segment.capacity() - 1); // The reader expects whole segments.
            allocated.set(number);
        }
        // Write the header last, because it makes the new records valid.
        write(segment.slice(storedBytes, segment.position() - storedBytes), start + storedBytes);
        write(segment.slice(0, FlightSegment.HEADER_BYTES), start);
    }

    private void write(ByteBuffer bytes, long offset) throws IOException {
        while (bytes.hasRemaining()) {
            channel().write(bytes, offset + bytes.position());
        }
    }

    @Override
    public ByteBuffer load(int number, int sizeBytes) throws IOException {
        if (overflow.contains(number)) {
            return overflow.load(number, sizeBytes);
        }
        ByteBuffer segment = ByteBuffer.allocate(sizeBytes).order(ByteOrder.nativeOrder());
        while (segment.hasRemaining()) {
            if (channel().read(segment, (long) number * sizeBytes + segment.position()) < 0) {
                throw new EOFException(file + " has been truncated");
            }
        }
        return segment;
    }

    private FileChannel channel() throws IOException {
        if (channel == null) {
            channel = FileChannel.open(
                    file,
                    Set.of(
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        return channel;
    }

    @Override
    public void close() {
        overflow.close();
        FileChannel open = channel;
        channel = null;
        try {
            if (open != null) {
                open.close();
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOGGER.debug("Cannot delete {}", file, e);
        }
    }
}
