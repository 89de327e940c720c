package carousel.compression.bzip2.internal;

import carousel.api.compression.Compressor;
import carousel.compression.message.MessageBytes;
import carousel.compression.message.MessageSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;

/**
 * Compresses each message into one bzip2 stream. The library allocates a new encoder each time, which takes more than a
 * megabyte even for the smallest block size.
 */
final class Bzip2Compressor implements Compressor {
    private final int level;
    private final MessageBytes message = new MessageBytes();
    private final MessageSink sink = new MessageSink();

    Bzip2Compressor(int level) {
        this.level = level;
    }

    @Override
    public boolean compress(ByteBuffer source, ByteBuffer target) {
        int length = source.remaining();
        byte[] bytes = message.copyOf(source);
        sink.start(target.remaining());
        int digit = Math.min(level, Bzip2Header.digitFor(length));
        try (BZip2CompressorOutputStream encoder = new BZip2CompressorOutputStream(sink, digit)) {
            encoder.write(bytes, 0, length);
        } catch (IOException e) {
            // Unreachable: only the sink could throw, and it never does.
            throw new UncheckedIOException(e);
        }
        sink.set(Bzip2Header.DIGIT_OFFSET, '0' + level);
        return sink.copyTo(target);
    }

    @Override
    public void close() {
        message.free();
        sink.free();
    }
}
