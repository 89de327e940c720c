package carousel.compression.message;

import carousel.api.compression.Decompressor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A base class for decompressors that use a stream-based library. Trailing bytes after the stream are an error. */
public abstract class StreamDecompressor implements Decompressor {
    private final MessageBytes sourceCopy = new MessageBytes();
    private final MessageBytes result = new MessageBytes();
    private final MessageSource stream = new MessageSource();

    /**
     * Checks an untrusted message before the library reads it. May reduce the sizes that its header declares.
     *
     * @param message a copy of the message, which may be modified
     * @param roomBytes the maximum size of the output
     * @return false if the message is not in this format
     */
    protected abstract boolean accept(byte[] message, int messageBytes, int roomBytes);

    /** Opens a stream that decompresses the message. */
    protected abstract InputStream open(InputStream message, int roomBytes) throws IOException;

    @Override
    public final boolean decompress(ByteBuffer source, ByteBuffer target) {
        int sourceBytes = source.remaining();
        int roomBytes = target.remaining();
        byte[] in = sourceCopy.holding(source);
        if (!accept(in, sourceBytes, roomBytes)) {
            return false;
        }
        byte[] out = result.ofAtLeast(roomBytes);
        stream.start(in, sourceBytes);
        int length;
        try {
            length = read(out, roomBytes);
        } catch (IOException | RuntimeException e) { // Malformed network input can make the library throw anything.
            return false;
        }
        if (length < 0 || !stream.isExhausted()) {
            return false;
        }
        target.put(out, 0, length);
        return true;
    }

    @Override
    public final void close() {
        sourceCopy.free();
        result.free();
    }

    /** Returns the length of the output, or -1 if it does not fit. */
    private int read(byte[] out, int roomBytes) throws IOException {
        try (InputStream decoder = open(stream, roomBytes)) {
            int length = 0;
            int bytes;
            while (length < roomBytes && (bytes = decoder.read(out, length, roomBytes - length)) >= 0) {
                length += bytes;
            }
            // Reading past the last byte makes the library verify the checksums.
            return decoder.read() < 0 ? length : -1;
        }
    }
}
