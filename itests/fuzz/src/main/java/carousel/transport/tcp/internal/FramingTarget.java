package carousel.transport.tcp.internal;

import carousel.itest.fuzz.Input;
import carousel.itest.fuzz.Violation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes the greeting and the packet framing of TCP and TLS links. However the stream is split into reads, the reader
 * must deliver exactly the packets that the length fields describe.
 *
 * <p>The input is four read sizes, a flag byte, the greeting and the stream. The flag 255 appends enough zeros to
 * complete the longest packet, which a short input cannot contain.
 */
public final class FramingTarget {
    private static final int READ_SIZES = 4;
    private static final int PADDED = 255;

    private FramingTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        byte[] readSizes = Arrays.copyOf(input.next(READ_SIZES), READ_SIZES);
        int paddingBytes = input.nextByte() == PADDED ? TcpLink.MAX_PACKET_BYTES : 0;
        ByteBuf greeting = Unpooled.wrappedBuffer(
                Arrays.copyOf(input.next(StreamFormat.GREETING_BYTES), StreamFormat.GREETING_BYTES));
        Violation.require(
                StreamFormat.port(greeting) == 0 || !StreamFormat.isTls(greeting),
                "a TLS handshake counts as a greeting");

        byte[] rest = input.rest();
        byte[] stream = Arrays.copyOf(rest, rest.length + paddingBytes);
        List<ByteBuffer> delivered = new ArrayList<>();
        PacketReader reader = new PacketReader(packet -> {
            delivered.add(ByteBuffer.allocate(packet.remaining()).put(packet).flip());
            packet.order(ByteOrder.LITTLE_ENDIAN); // receivers may change the buffer
        });
        int at = 0;
        for (int read = 0; at < stream.length; read++) {
            int size = Byte.toUnsignedInt(readSizes[read % READ_SIZES]);
            int length = Math.min(stream.length - at, 1 + size * size);
            ByteBuf piece = Unpooled.wrappedBuffer(stream, at, length);
            reader.read(piece);
            Violation.require(!piece.isReadable(), "the reader left bytes unread");
            at += length;
        }
        Violation.require(delivered.equals(packetsIn(stream)), "the packets differ from those in the stream");
    }

    private static List<ByteBuffer> packetsIn(byte[] bytes) {
        ByteBuffer stream = ByteBuffer.wrap(bytes);
        List<ByteBuffer> packets = new ArrayList<>();
        while (stream.remaining() >= Short.BYTES) {
            int length = Short.toUnsignedInt(stream.getShort());
            if (length > stream.remaining()) {
                break;
            }
            if (length > 0) {
                packets.add(stream.slice(stream.position(), length));
            }
            stream.position(stream.position() + length);
        }
        return packets;
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        return List.of(
                new byte[] {0, 1, 2, 3, 0, 'C', 'A', 'R', 'O', 0, 1, 21, 29, 0, 3, 1, 2, 3, 0, 0, 0, 1, 9},
                new byte[] {0, -1, 9, 40, -1, 'C', 'A', 'R', 'O', 0, 1, 21, 29, -1, -1, 7});
    }
}
