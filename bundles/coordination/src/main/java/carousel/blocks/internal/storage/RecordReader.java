package carousel.blocks.internal.storage;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads and verifies the records of a file (replication-storage 2.2). */
final class RecordReader implements Closeable {
    private final Directory directory;
    private final DataFile id;
    private final long fileBytes;
    private final DataInputStream in;
    private long offset;

    RecordReader(Directory directory, DataFile id) throws IOException {
        this.directory = directory;
        this.id = id;
        this.fileBytes = directory.length(id.name());
        this.in = new DataInputStream(new BufferedInputStream(directory.read(id.name())));
    }

    /** Returns the offset after the last valid record. */
    long offset() {
        return offset;
    }

    /** Reads the bytes that precede the records. */
    byte[] readPreamble(int length) throws IOException {
        if (fileBytes < length) {
            throw damaged();
        }
        offset = length;
        return in.readNBytes(length);
    }

    /** Returns the next payload, or null if no complete and valid record follows. Do not call it again after that. */
    byte @Nullable [] tryRead() throws IOException {
        long available = fileBytes - offset - RecordWriter.HEADER_BYTES;
        if (available < 0) {
            return null;
        }
        int length = in.readInt();
        CRC32C crc = id.checksum(offset, length);
        // The length has its own checksum, so that a damaged length cannot exhaust the heap.
        if (in.readInt() != (int) crc.getValue() || length < 0 || length > available) {
            return null;
        }
        int expected = in.readInt();
        byte[] payload = new byte[length];
        in.readFully(payload);
        crc.update(payload);
        if (expected != (int) crc.getValue()) {
            return null;
        }
        offset += RecordWriter.HEADER_BYTES + (long) length;
        return payload;
    }

    /** Returns the payload of a record that is known to have been synced. */
    byte[] read() throws IOException {
        byte[] payload = tryRead();
        if (payload == null) {
            throw damaged();
        }
        return payload;
    }

    /** Returns the exception for invalid data at the current offset. */
    StoreException damaged() {
        return StoreException.damaged(
                directory,
                "synced data in " + id.name() + " at offset " + offset + " is missing or fails its checksum");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
