package carousel.compression.lz4.internal;

import carousel.api.compression.Decompressor;
import carousel.compression.message.DirectBuffer;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4SafeDecompressor;

/** Decompresses the raw blocks of both lz4 and lz4hc. */
final class Lz4BlockDecompressor implements Decompressor {
    private final LZ4SafeDecompressor decoder;
    private final DirectBuffer sourceCopy = new DirectBuffer();

    Lz4BlockDecompressor(Lz4Library library) {
        decoder = library.factory().safeDecompressor();
    }

    /** {@inheritDoc} A block has no end marker, so truncation between two sequences yields a prefix of the message. */
    @Override
    public boolean decompress(ByteBuffer source, ByteBuffer target) {
        if (!source.hasRemaining()) {
            return false;
        }
        ByteBuffer in = source.hasArray() ? source : sourceCopy.directViewOf(source);
        int position = target.position();
        try {
            target.position(position
                    + decoder.decompress(in, in.position(), in.remaining(), target, position, target.remaining()));
            return true;
        } catch (LZ4Exception e) {
            return false;
        }
    }

    @Override
    public void close() {
        sourceCopy.free();
    }
}
