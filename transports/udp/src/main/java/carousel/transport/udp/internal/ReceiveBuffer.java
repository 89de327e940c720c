package carousel.transport.udp.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The single receive buffer of an endpoint. It can be reused because listeners do not keep a packet after they return.
 * It fits the longest datagram, which with {@code UDP_GRO} may be dozens of coalesced packets. It takes 64 KiB per
 * endpoint, of which only the pages that have been written to become resident.
 */
final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    /** Larger than any UDP payload, coalesced or not. */
    private static final int SIZE_BYTES = 65_536;

    /** Maximum number of packets read per wake-up before other channels and timers run. */
    private static final int EPOLL_PACKETS_PER_READ = 256;

    /**
     * Maximum number of packets read per wake-up with NIO. It is low because NIO needs a separate buffer for each
     * packet.
     */
    private static final int NIO_PACKETS_PER_READ = 8;

    private final ByteBufAllocator allocator;
    private final ByteBuf buffer;
    private final ByteBuffer view;
    private boolean released;

    /**
     * Creates the buffer for one channel.
     *
     * @param epoll whether the channel is an {@link io.netty.channel.epoll.EpollDatagramChannel}
     */
    ReceiveBuffer(ByteBufAllocator allocator, boolean epoll) {
        super(epoll ? EPOLL_PACKETS_PER_READ : NIO_PACKETS_PER_READ);
        this.allocator = allocator;
        buffer = allocator.directBuffer(SIZE_BYTES, SIZE_BYTES);
        view = buffer.nioBuffer(0, SIZE_BYTES);
    }

    @Override
    @SuppressWarnings("deprecation") // the interface still requires the deprecated type
    public Handle newHandle() {
        return new ReusingHandle();
    }

    /** Returns a view of a received datagram's bytes, valid until the next call. */
    ByteBuffer view(ByteBuf datagram) {
        int length = datagram.readableBytes();
        if (datagram.hasMemoryAddress() && buffer.hasMemoryAddress()) {
            long offset = datagram.memoryAddress() + datagram.readerIndex() - buffer.memoryAddress();
            if (offset >= 0 && offset + length <= SIZE_BYTES) {
                // A previous listener may have set the view to little endian.
                return view.order(ByteOrder.BIG_ENDIAN)
                        .limit((int) offset + length)
                        .position((int) offset);
            }
        }
        return datagram.nioBuffer();
    }

    /** Releases the buffer. A read in progress keeps it alive until that read completes. */
    void release() {
        if (!released) {
            released = true;
            buffer.release();
        }
    }

    private final class ReusingHandle extends MaxMessageHandle {
        @Override
        public int guess() {
            return SIZE_BYTES;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator ignored) {
            return !released && buffer.refCnt() == 1
                    ? buffer.clear().retain()
                    : allocator.directBuffer(SIZE_BYTES, SIZE_BYTES);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return !released && super.continueReading(maybeMoreData);
        }
    }
}
