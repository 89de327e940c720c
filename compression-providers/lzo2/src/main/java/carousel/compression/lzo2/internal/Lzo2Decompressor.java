package carousel.compression.lzo2.internal;

import carousel.api.compression.Decompressor;
import carousel.compression.message.MessageBytes;
import java.nio.ByteBuffer;

/** Decompresses into a scratch array, so that the target is changed only if the stream is valid. */
final class Lzo2Decompressor implements Decompressor {
    private final MessageBytes sourceCopy = new MessageBytes();
    private final MessageBytes result = new MessageBytes();
    private final Lzo1xDecoder decoder = new Lzo1xDecoder();

    /** {@inheritDoc} As in libknet, trailing bytes after the end of the stream are an error. */
    @Override
    public boolean decompress(ByteBuffer source, ByteBuffer target) {
        byte[] in = sourceCopy.copyOf(source);
        byte[] out = result.ofAtLeast(target.remaining());
        int length = decoder.decode(in, source.remaining(), out, target.remaining());
        if (length < 0) {
            return false;
        }
        target.put(out, 0, length);
        return true;
    }

    @Override
    public void close() {
        sourceCopy.free();
        result.free();
    }
}
