package carousel.transport.tcp.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * The stream format of a connection. It uses network byte order and is the same in both directions.
 *
 * <pre>
 * greeting: u32 0x4341524f ("CARO"), u16 version, u16 port that the sender listens on
 * then packets: u16 length (at least 1), followed by that many bytes
 * </pre>
 */
final class StreamFormat {
    static final int GREETING_BYTES = 8;
    static final int LENGTH_BYTES = 2;

    private static final int MAGIC = 0x4341524f;
    private static final int VERSION = 1;

    /** The first byte of a TLS handshake. */
    private static final int TLS_HANDSHAKE = 0x16;

    private StreamFormat() {}

    static ByteBuf greeting(ByteBufAllocator allocator, int port) {
        return allocator
                .directBuffer(GREETING_BYTES)
                .writeInt(MAGIC)
                .writeShort(VERSION)
                .writeShort(port);
    }

    /** Returns the port in a greeting, or 0 if the magic or version is unknown. */
    static int port(ByteBuf greeting) {
        boolean isKnown = greeting.getInt(0) == MAGIC && greeting.getUnsignedShort(4) == VERSION;
        return isKnown ? greeting.getUnsignedShort(6) : 0;
    }

    /** Returns whether the peer started a TLS handshake instead of sending a greeting. */
    static boolean isTls(ByteBuf greeting) {
        return greeting.getByte(0) == TLS_HANDSHAKE;
    }
}
