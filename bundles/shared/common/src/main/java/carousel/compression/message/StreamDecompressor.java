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
     * @param maxOutputBytes the maximum size of the output
     * @return false if the message is not in this format
     */
    protected abstract boolean accept(byte[] message, int messageBytes, int maxOutputBytes);

    /** Opens a stream that decompresses the message. */
    protected abstract InputStream open(InputStream message, int maxOutputBytes) throws IOException;

    @Override
    public final boolean decompress(ByteBuffer source, ByteBuffer target) {
        int sourceBytes = source.remaining();
        int maxOutputBytes = target.remaining();
        byte[] in = sourceCopy.copyOf(source);
        if (!accept(in, sourceBytes, maxOutputBytes)) {
            return false;
        }
        byte[] out = result.ofAtLeast(maxOutputBytes);
        stream.start(in, sourceBytes);
        int length;
        try {
            length = read(out, maxOutputBytes);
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
    private int read(byte[] out, int maxOutputBytes) throws IOException {
        try (InputStream decoder = open(stream, maxOutputBytes)) {
            int length = 0;
            int bytes;
            while (length < maxOutputBytes && (bytes = decoder.read(out, length, maxOutputBytes - length)) >= 0) {
                length += bytes;
            }
            // Reading past the last byte makes the library verify the checksums.
            return decoder.read() < 0 ? length : -1;
        }
    }
}
