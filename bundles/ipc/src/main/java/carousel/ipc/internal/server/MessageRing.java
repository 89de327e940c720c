package carousel.ipc.internal.server;

import carousel.api.internal.os.SharedMemory;
import carousel.api.internal.os.SharedMemory.Region;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * libqb's ring buffer (ipc-wire 2.1, 2.2). It consists of a header file and a data file, which the node and one client
 * both map; one side writes and the other reads. The client can modify any of this memory, so the node validates what
 * it reads and keeps a private copy of its own index.
 *
 * <pre>
 * header   0  write_pt, next word to write        data   p    length of the message in bytes
 *          4  read_pt, next word to read                 p+1  magic
 *          8  word_size, words in the data file          p+2  the message, and so on modulo word_size
 *         12  path of the header file, 4096
 *       4108  path of the data file, 4096
 *       8204  ref_count
 *       8208  semaphore, 32: number of unread messages
 *       8240  flow control word
 * </pre>
 */
final class MessageRing implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final int WRITE_POINT = 0;
    private static final int READ_POINT = 4;
    private static final int WORD_SIZE = 8;
    private static final int HEADER_PATH = 12;
    private static final int DATA_PATH = 4108;
    private static final int REF_COUNT = 8204;
    private static final int SEMAPHORE = 8208;
    private static final int FLOW_CONTROL = 8240;
    private static final int HEADER_BYTES = 8252;

    private static final int COMPLETE = 0xA1A1A1A1;
    private static final int ALLOCATED = 0xA110CED0;
    private static final int CONSUMED = 0xD0D0D0D0;

    /** A chunk's header: its length and magic. */
    private static final int CHUNK_HEADER_WORDS = 2;
    /** Free bytes needed in addition to the message: the chunk header, and one word to distinguish full from empty. */
    private static final int CHUNK_MARGIN_BYTES = 12;
    /** Bytes added to the maximum message size to get the size of the data file. */
    private static final int FILE_MARGIN_BYTES = 13;

    private static final VarHandle INTS = MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final Path headerPath;
    private final Path dataPath;
    private final Region headerRegion;
    private final Region dataRegion;
    private final ByteBuffer header;
    private final ByteBuffer data;
    private final int words;
    /** The node's own position: the next word to write or read. */
    private int index;
    /** Whether the semaphore has been decremented for the message at the index. */
    private boolean taken;

    private boolean closed;

    /**
     * Creates both files.
     *
     * @param base the path without {@code -header} or {@code -data}
     * @throws IOException if a file cannot be created; no file is left behind
     */
    MessageRing(SharedMemory memory, Path base, int maxMessageBytes, int userId, int groupId) throws IOException {
        headerPath = base.resolveSibling(base.getFileName() + "-header");
        dataPath = base.resolveSibling(base.getFileName() + "-data");
        int dataBytes = dataBytes(maxMessageBytes, memory.pageBytes());
        words = dataBytes / Integer.BYTES;
        headerRegion = memory.create(headerPath, HEADER_BYTES, userId, groupId, false);
        try {
            dataRegion = memory.create(dataPath, dataBytes, userId, groupId, true);
        } catch (IOException e) {
            headerRegion.close();
            Files.deleteIfExists(headerPath);
            throw e;
        }
        header = headerRegion.bytes();
        data = dataRegion.bytes();
        header.putInt(WORD_SIZE, words);
        putPath(HEADER_PATH, headerPath);
        putPath(DATA_PATH, dataPath);
        header.putInt(REF_COUNT, 1);
        headerRegion.openSemaphore(SEMAPHORE);
    }

    private void putPath(int at, Path path) {
        header.put(at, path.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the length of the data file. The client calculates the same value independently. */
    static int dataBytes(int maxMessageBytes, int pageBytes) {
        return (maxMessageBytes + FILE_MARGIN_BYTES + pageBytes - 1) / pageBytes * pageBytes;
    }

    /**
     * Appends a message that consists of two buffers. The buffers are not modified.
     *
     * @return false if the ring is full
     */
    boolean write(ByteBuffer head, ByteBuffer tail) throws ProtocolException {
        int length = head.remaining() + tail.remaining();
        int read = (int) INTS.getAcquire(header, READ_POINT);
        surfaceFaults();
        if (read < 0 || read >= words) {
            throw new ProtocolException(
                    "the read index in its shared memory ring buffer is " + read + ", expected 0 to " + (words - 1));
        }
        if (freeBytes(read) < length + CHUNK_MARGIN_BYTES) {
            return false;
        }
        int at = index * Integer.BYTES;
        data.putInt(at, 0);
        INTS.setRelease(data, magicAt(index), ALLOCATED);
        int body = at + CHUNK_HEADER_WORDS * Integer.BYTES;
        data.put(body, head, head.position(), head.remaining());
        data.put(body + head.remaining(), tail, tail.position(), tail.remaining());
        data.putInt(at, length);
        int chunk = index;
        index = next(index, length);
        INTS.setRelease(header, WRITE_POINT, index);
        INTS.setRelease(data, magicAt(chunk), COMPLETE);
        headerRegion.post(SEMAPHORE);
        return true;
    }

    private int freeBytes(int read) {
        if (index > read) {
            return (read - index + words - 1) * Integer.BYTES;
        }
        if (index < read) {
            return (read - index - 1) * Integer.BYTES;
        }
        return headerRegion.value(SEMAPHORE) > 0 ? 0 : words * Integer.BYTES;
    }

    boolean isEmpty() {
        return headerRegion.value(SEMAPHORE) == 0;
    }

    /**
     * Returns the next message, from 0 to its limit, or null. It stays the next message until {@link #consumed} is
     * called.
     */
    @Nullable
    ByteBuffer peek() throws ProtocolException {
        if (!taken) {
            if (!headerRegion.tryTake(SEMAPHORE)) {
                return null;
            }
            taken = true;
        }
        int magic = (int) INTS.getAcquire(data, magicAt(index));
        int at = index * Integer.BYTES;
        int length = data.getInt(at);
        surfaceFaults();
        if (magic != COMPLETE) {
            throw new ProtocolException("a message has the magic number 0x" + Integer.toHexString(magic)
                    + ", expected 0x" + Integer.toHexString(COMPLETE));
        }
        if (length < 0 || length > words * Integer.BYTES - CHUNK_MARGIN_BYTES) {
            throw new ProtocolException("a message has " + length + " bytes, more than its ring buffer");
        }
        return data.slice(at + CHUNK_HEADER_WORDS * Integer.BYTES, length).order(ByteOrder.nativeOrder());
    }

    /**
     * Consumes the current message. The caller passes the validated length, because the client may have overwritten the
     * length field since.
     */
    void consumed(int length) {
        taken = false;
        int at = index * Integer.BYTES;
        data.putInt(at, 0);
        INTS.setRelease(data, magicAt(index), CONSUMED);
        index = next(index, length);
        INTS.setRelease(header, READ_POINT, index);
        surfaceFaults();
    }

    private int next(int chunk, int length) {
        return (chunk + CHUNK_HEADER_WORDS + (length + Integer.BYTES - 1) / Integer.BYTES) % words;
    }

    /** Returns the offset of a chunk's magic number. It never wraps, because the data is mapped twice in a row. */
    private static int magicAt(int chunk) {
        return (chunk + 1) * Integer.BYTES;
    }

    /** Sets the flow control word, which the client checks before it writes. */
    void flowControl(int word) {
        INTS.setVolatile(header, FLOW_CONTROL, word);
        surfaceFaults();
    }

    /**
     * Forces a pending memory fault to surface. If the client has truncated the files, the InternalError is thrown here
     * instead of at some later, unexpected point.
     */
    private void surfaceFaults() {
        var _ = headerRegion.value(SEMAPHORE);
    }

    /**
     * Decrements the reference count in the shared header. A client that is blocked by flow control reads this count to
     * detect that the node has disconnected.
     */
    private void leave() {
        try {
            // On a truncated page, the JDK's retry loop for an atomic addition may never end. A plain read finds that.
            surfaceFaults();
            var _ = (int) INTS.getAndAdd(header, REF_COUNT, -1);
            surfaceFaults();
        } catch (InternalError e) {
            LOG.debug("A client has truncated its shared memory files: {}", e.toString());
        }
    }

    /** Returns the path of the files without {@code -header} and {@code -data}. */
    String name() {
        String path = headerPath.toString();
        return path.substring(0, path.length() - "-header".length());
    }

    /** Unmaps the memory and removes the files. */
    @Override
    public void close() {
        if (closed) {
            return; // the memory is already unmapped
        }
        closed = true;
        leave();
        headerRegion.close();
        dataRegion.close();
        ConnectionDirectory.delete(headerPath);
        ConnectionDirectory.delete(dataPath);
    }
}
