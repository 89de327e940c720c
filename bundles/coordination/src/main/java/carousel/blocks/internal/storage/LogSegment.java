package carousel.blocks.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last file of the log, which receives the appends (replication-storage 2.3).
 *
 * <p>A checksum alone cannot distinguish a torn write from damage to acknowledged entries. The file therefore begins
 * with two marks that record how much of it was synced. A mark is written after its sync, so it never claims too much,
 * and the next sync makes it durable. The marks alternate, so that a torn mark leaves the other one valid.
 */
final class LogSegment implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(LogSegment.class);
    private static final int MARK_BYTES = Long.BYTES + Integer.BYTES;
    private static final int PREAMBLE_BYTES = 2 * MARK_BYTES;

    private final DataFile id;
    private final Directory.WritableFile file;
    private final RecordWriter records;
    private final int preallocationBytes;

    /** The length of the old contents if the file is reused, otherwise 0. */
    private long reusedBytes;

    private long allocatedBytes;
    private long syncedBytes;
    private int nextMarkOffset;

    private LogSegment(Directory directory, DataFile id, long syncedBytes, int preallocationBytes) throws IOException {
        this.id = id;
        this.file = directory.write(id.name());
        this.records = new RecordWriter(id, file, syncedBytes);
        this.syncedBytes = syncedBytes;
        this.preallocationBytes = preallocationBytes;
    }

    /**
     * Creates an empty segment whose contents and name are durable. The file may be a former segment under a new name.
     * Its old records are then invalid, because their checksums cover the old name.
     */
    static LogSegment create(Directory directory, DataFile id, int preallocationBytes) throws IOException {
        LogSegment segment = new LogSegment(directory, id, PREAMBLE_BYTES, preallocationBytes);
        try {
            segment.reusedBytes = directory.length(id.name());
            segment.allocatedBytes = segment.reusedBytes;
            segment.writeMark();
            segment.writeMark();
            segment.records.overwrite(List.of(), segment.reusedBytes);
            segment.file.sync();
            directory.sync();
            return segment;
        } catch (IOException failure) {
            segment.close();
            throw failure;
        }
    }

    /** Reads the entries of a segment that has a successor. All of them were synced before the successor was made. */
    static void readSealed(Directory directory, DataFile id, long count, Consumer<byte[]> entries) throws IOException {
        try (RecordReader reader = new RecordReader(directory, id)) {
            reader.readPreamble(PREAMBLE_BYTES);
            for (long read = 0; read < count; read++) {
                entries.accept(reader.read());
            }
        }
    }

    /** Reads the last segment, removes a torn write and makes the remaining entries durable. */
    static LogSegment recover(Directory directory, DataFile id, int preallocationBytes, Consumer<byte[]> entries)
            throws IOException {
        long firstMark;
        long secondMark;
        long markedBytes;
        List<byte[]> unmarked = new ArrayList<>();
        try (RecordReader reader = new RecordReader(directory, id)) {
            ByteBuffer marks = ByteBuffer.wrap(reader.readPreamble(PREAMBLE_BYTES));
            firstMark = readMark(id, marks, 0);
            secondMark = readMark(id, marks, MARK_BYTES);
            markedBytes = Math.max(firstMark, secondMark);
            if (markedBytes < PREAMBLE_BYTES) {
                throw StoreException.damaged(directory, "the header of " + id.name() + " fails its checksums");
            }
            while (reader.offset() < markedBytes) {
                entries.accept(reader.read());
            }
            for (byte[] entry = reader.tryRead(); entry != null; entry = reader.tryRead()) {
                unmarked.add(entry);
            }
            if (hasHeaderAt(directory, id, reader.offset())) {
                LOG.info(
                        "Removing an incomplete write from {} in {} at offset {}",
                        id.name(),
                        directory,
                        reader.offset());
            }
        }
        unmarked.forEach(entries);
        LogSegment segment = new LogSegment(directory, id, markedBytes, preallocationBytes);
        segment.nextMarkOffset = firstMark < secondMark ? 0 : MARK_BYTES;
        try {
            // After a failed fsync, Linux may keep data in its cache that it will never write. Only writing the entries
            // again makes sure that they reach the disk.
            segment.records.write(unmarked);
            segment.file.truncate(segment.records.end());
            segment.syncAndMark();
            return segment;
        } catch (IOException failure) {
            segment.close();
            throw failure;
        }
    }

    /** Returns the length in a mark, or 0 if the mark is invalid. */
    private static long readMark(DataFile id, ByteBuffer marks, int offset) {
        long length = marks.getLong(offset);
        int expected = (int) id.checksum(offset, length).getValue();
        return marks.getInt(offset + Long.BYTES) == expected ? length : 0;
    }

    /** Returns whether a record begins at an offset. Zeros follow the last complete write. */
    private static boolean hasHeaderAt(Directory directory, DataFile id, long offset) throws IOException {
        try (InputStream in = directory.read(id.name())) {
            in.skipNBytes(offset);
            byte[] header = in.readNBytes(RecordWriter.HEADER_BYTES);
            return !Arrays.equals(header, new byte[header.length]);
        }
    }

    long lengthBytes() {
        return records.end();
    }

    void append(List<byte[]> entries) throws IOException {
        records.overwrite(entries, reusedBytes);
        if (records.end() > allocatedBytes) {
            // A sync that does not change the length of the file needs no commit of the file system's journal.
            file.write(records.end(), ByteBuffer.allocate(preallocationBytes));
            allocatedBytes = records.end() + preallocationBytes;
        }
    }

    void sync() throws IOException {
        if (syncedBytes < records.end()) {
            syncAndMark();
        }
    }

    /** Syncs the entries and then the mark, so that even the last entries are known to be synced after power loss. */
    void syncIncludingMark() throws IOException {
        sync();
        file.sync();
    }

    private void syncAndMark() throws IOException {
        file.sync();
        syncedBytes = records.end();
        writeMark();
    }

    private void writeMark() throws IOException {
        int checksum = (int) id.checksum(nextMarkOffset, syncedBytes).getValue();
        ByteBuffer mark = ByteBuffer.allocate(MARK_BYTES).putLong(syncedBytes).putInt(checksum);
        file.write(nextMarkOffset, mark.flip());
        nextMarkOffset = MARK_BYTES - nextMarkOffset;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
