package carousel.knet.internal.compression;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.knet.internal.provider.Codec;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A provider's compressor and decompressor. Each is created at its first use, because it can need much memory. */
final class CompressionCodec implements Codec {
    /** Leaves space for the headers of any model, in addition to twice the message. */
    private static final int SPARE_BYTES = 1024;

    private final CompressionProvider provider;
    private final int level;
    private @Nullable Compressor compressor;
    private @Nullable Decompressor decompressor;
    private @Nullable IllegalArgumentException levelRejection;

    CompressionCodec(CompressionProvider provider, int level) {
        this.provider = provider;
        this.level = level;
    }

    /** Returns the compressor, or null if the provider rejects the level. */
    @Nullable
    Compressor compressor() {
        if (compressor == null && levelRejection == null) {
            try {
                compressor = Objects.requireNonNull(provider.newCompressor(level), "its compressor is null");
            } catch (IllegalArgumentException e) {
                levelRejection = e;
            }
        }
        return compressor;
    }

    @Nullable
    IllegalArgumentException levelRejection() {
        return levelRejection;
    }

    @Override
    public boolean decode(ByteBuffer source, ByteBuffer target) {
        if (decompressor == null) {
            decompressor = provider.newDecompressor();
        }
        return decompressor.decompress(source, target);
    }

    @Override
    public boolean isReadBy(Codec reader, ByteBuffer message) {
        Compressor encoder = compressor();
        ByteBuffer stream =
                ByteBuffer.allocateDirect(2 * message.remaining() + SPARE_BYTES).position(1);
        if (encoder == null || !encoder.compress(message.duplicate(), stream)) {
            return true; // The message would be sent uncompressed.
        }
        ByteBuffer restored = ByteBuffer.allocateDirect(message.remaining() + SPARE_BYTES);
        return reader.decode(stream.flip().position(1), restored)
                && restored.flip().equals(message);
    }

    @Override
    public void close() {
        try {
            if (compressor != null) {
                compressor.close();
            }
        } finally {
            if (decompressor != null) {
                decompressor.close();
            }
        }
    }
}
