package carousel.transport.tcp.internal;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into packets. Complete packets are delivered in place; only a packet that spans several reads is
 * copied.
 */
final class PacketReader {
    private static final int MAX_FRAME_BYTES = StreamFormat.LENGTH_BYTES + TcpLink.MAX_PACKET_BYTES;

    private final Consumer<ByteBuffer> receiver;

    /** The start of an incomplete packet, including its length field. Null until first needed. */
    private @Nullable ByteBuffer partial;

    /** @param receiver receives each packet; it may modify the buffer, which is valid only during the call */
    PacketReader(Consumer<ByteBuffer> receiver) {
        this.receiver = receiver;
    }

    /** Consumes all readable bytes. */
    void read(ByteBuf in) {
        ByteBuffer before = partial;
        if (before != null && before.position() > 0) {
            complete(before, in);
        }
        while (in.readableBytes() >= StreamFormat.LENGTH_BYTES) {
            int length = in.getUnsignedShort(in.readerIndex());
            if (in.readableBytes() - StreamFormat.LENGTH_BYTES < length) {
                break;
            }
            int start = in.readerIndex() + StreamFormat.LENGTH_BYTES;
            in.readerIndex(start + length);
            // Reset the byte order: Netty reuses this buffer view, and a receiver may have made it little-endian.
            deliver(in.internalNioBuffer(start, length).order(ByteOrder.BIG_ENDIAN));
        }
        if (in.isReadable()) {
            if (partial == null) {
                partial = ByteBuffer.allocateDirect(MAX_FRAME_BYTES);
            }
            take(partial, in, in.readableBytes());
        }
    }

    private void complete(ByteBuffer packet, ByteBuf in) {
        take(packet, in, StreamFormat.LENGTH_BYTES - packet.position());
        if (packet.position() < StreamFormat.LENGTH_BYTES) {
            return;
        }
        packet.order(ByteOrder.BIG_ENDIAN);
        int end = StreamFormat.LENGTH_BYTES + (packet.getShort(0) & 0xffff);
        take(packet, in, end - packet.position());
        if (packet.position() == end) {
            deliver(packet.flip().position(StreamFormat.LENGTH_BYTES));
            packet.clear();
        }
    }

    private static void take(ByteBuffer packet, ByteBuf in, int wantedBytes) {
        int bytes = Math.min(wantedBytes, in.readableBytes());
        if (bytes > 0) {
            in.readBytes(packet.limit(packet.position() + bytes));
            packet.limit(packet.capacity());
        }
    }

    private void deliver(ByteBuffer packet) {
        if (packet.hasRemaining()) {
            receiver.accept(packet);
        }
    }
}
