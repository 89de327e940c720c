package carousel.compression.lz4.internal;

import carousel.api.compression.Compressor;
import carousel.compression.message.DirectBuffer;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;

/**
 * Compresses messages into raw LZ4 blocks. The native implementation reuses its working memory. The Java implementation
 * allocates a hash table for each message, and the library offers no way to avoid that.
 */
final class Lz4BlockCompressor implements Compressor {
    private final LZ4Compressor encoder;
    private final DirectBuffer sourceCopy = new DirectBuffer();
    private final DirectBuffer result = new DirectBuffer();

    private Lz4BlockCompressor(LZ4Compressor encoder) {
        this.encoder = encoder;
    }

    /** Returns the compressor for model lz4. The Java implementation always uses acceleration 1. */
    static Lz4BlockCompressor fast(Lz4Library library, int acceleration) {
        LZ4Factory factory = library.factory();
        return new Lz4BlockCompressor(
                library.isNative() ? factory.fastResetCompressor(acceleration) : factory.fastCompressor());
    }

    /** Returns the compressor for model lz4hc. */
    static Lz4BlockCompressor high(Lz4Library library, int level) {
        LZ4Factory factory = library.factory();
        return new Lz4BlockCompressor(
                library.isNative() ? factory.highFastResetCompressor(level) : factory.highCompressor(level));
    }

    @Override
    public boolean compress(ByteBuffer source, ByteBuffer target) {
        ByteBuffer in = source.hasArray() ? source : sourceCopy.directViewOf(source);
        int boundBytes = encoder.maxCompressedLength(in.remaining());
        if (target.remaining() >= boundBytes) {
            int position = target.position();
            target.position(position + compress(in, target, position, target.remaining()));
            return true;
        }
        // The library throws if the output does not fit into the target. Compress into a large enough scratch buffer,
        // so that incompressible messages cause no exceptions.
        ByteBuffer out = result.ofAtLeast(boundBytes);
        int resultBytes = compress(in, out, 0, boundBytes);
        if (resultBytes > target.remaining()) {
            return false;
        }
        target.put(out.limit(resultBytes));
        return true;
    }

    @Override
    public void close() {
        if (encoder instanceof AutoCloseable state) {
            try {
                state.close();
            } catch (Exception e) {
                throw new IllegalStateException("The working memory of lz4 could not be freed.", e);
            }
        }
        sourceCopy.free();
        result.free();
    }

    private int compress(ByteBuffer in, ByteBuffer out, int outPosition, int outBytes) {
        return encoder.compress(in, in.position(), in.remaining(), out, outPosition, outBytes);
    }
}
