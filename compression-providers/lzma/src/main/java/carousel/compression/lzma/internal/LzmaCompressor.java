package carousel.compression.lzma.internal;

import carousel.api.compression.Compressor;
import carousel.compression.message.MessageBytes;
import carousel.compression.message.MessageSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.tukaani.xz.BasicArrayCache;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZ;
import org.tukaani.xz.XZOutputStream;

/**
 * Compresses each message into one .xz file. The large arrays are reused, but the library still allocates a new encoder
 * each time: 40 kilobytes, or 440 for presets 4 and higher.
 */
final class LzmaCompressor implements Compressor {
    /**
     * The dictionary size for all presets, which covers the largest message. A larger one would not compress better,
     * and the 64 MiB dictionary of preset 9 would need 674 MiB of memory per message.
     */
    private static final int DICTIONARY_BYTES = 65_536;

    private final LZMA2Options options;
    private final BasicArrayCache arrays = new BasicArrayCache();
    private final MessageBytes message = new MessageBytes();
    private final MessageSink sink = new MessageSink();

    LzmaCompressor(int preset) {
        try {
            options = new LZMA2Options(preset);
            options.setDictSize(DICTIONARY_BYTES);
        } catch (IOException e) {
            throw new IllegalArgumentException("Model lzma does not support compression level " + preset + ".", e);
        }
    }

    @Override
    public boolean compress(ByteBuffer source, ByteBuffer target) {
        int length = source.remaining();
        byte[] bytes = message.copyOf(source);
        sink.start(target.remaining());
        try (XZOutputStream encoder = new XZOutputStream(sink, options, XZ.CHECK_NONE, arrays)) {
            encoder.write(bytes, 0, length);
        } catch (IOException e) {
            // Unreachable: only the sink could throw, and it never does.
            throw new UncheckedIOException(e);
        }
        return sink.copyTo(target);
    }

    @Override
    public void close() {
        message.free();
        sink.free();
    }
}
