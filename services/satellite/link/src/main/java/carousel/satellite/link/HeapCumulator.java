package carousel.satellite.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;

/**
 * Collects received TLS records in heap memory. The JDK decrypts a direct buffer with other code, which does not use the
 * CPU's instructions for AES-GCM until the JIT compiler has optimised it. The first burst would then be decrypted about
 * twenty times slower.
 */
final class HeapCumulator implements ByteToMessageDecoder.Cumulator {
    static final HeapCumulator INSTANCE = new HeapCumulator();

    private HeapCumulator() {}

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf cumulation, ByteBuf input) {
        try {
            if (cumulation.isReadable()) {
                return cumulation.discardSomeReadBytes().writeBytes(input);
            }
            ByteBuf copy = allocator.heapBuffer(input.readableBytes()).writeBytes(input);
            cumulation.release();
            return copy;
        } finally {
            input.release();
        }
    }
}
