package carousel.blocks.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Appends checksummed records to a file (replication-storage 2.2). */
final class RecordWriter {
    static final int HEADER_BYTES = 3 * Integer.BYTES;

    /** Also bounds the direct buffer that the JDK allocates for a write. */
    private static final int BUFFER_BYTES = 64 << 10;

    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES + HEADER_BYTES];

    private final DataFile id;
    private final Directory.WritableFile file;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long end;

    RecordWriter(DataFile id, Directory.WritableFile file, long offset) {
        this.id = id;
        this.file = file;
        this.end = offset;
    }

    /** Returns the offset after the last record. */
    long end() {
        return end;
    }

    /** Writes the records with as few system calls as the buffer allows. It does not sync them. */
    void write(List<byte[]> payloads) throws IOException {
        add(payloads);
        flush();
    }

    /**
     * Writes the records into a file with old contents, and zeros after them. The zeros keep a reader away from the old
     * contents. They fill their last page, because the kernel would otherwise have to read that page from the disk.
     *
     * @param oldBytes the length of the old contents
     */
    void overwrite(List<byte[]> payloads, long oldBytes) throws IOException {
        add(payloads);
        long recordsEnd = end + buffer.position();
        long pageEnd = (recordsEnd + HEADER_BYTES + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        int zeroBytes = (int) Math.max(0, Math.min(pageEnd, oldBytes) - recordsEnd);
        if (buffer.remaining() < zeroBytes) {
            flush();
        }
        buffer.put(ZEROS, 0, zeroBytes);
        flush();
        end = recordsEnd;
    }

    private void add(List<byte[]> payloads) throws IOException {
        for (byte[] payload : payloads) {
            if (buffer.remaining() < HEADER_BYTES) {
                flush();
            }
            CRC32C crc = id.checksum(end + buffer.position(), payload.length);
            buffer.putInt(payload.length).putInt((int) crc.getValue());
            crc.update(payload);
            buffer.putInt((int) crc.getValue());
            int copied = 0;
            while (copied < payload.length) {
                if (!buffer.hasRemaining()) {
                    flush();
                }
                int length = Math.min(buffer.remaining(), payload.length - copied);
                buffer.put(payload, copied, length);
                copied += length;
            }
        }
    }

    private void flush() throws IOException {
        int length = buffer.position();
        if (length > 0) {
            file.write(end, buffer.flip());
            buffer.clear();
            end += length;
        }
    }
}
