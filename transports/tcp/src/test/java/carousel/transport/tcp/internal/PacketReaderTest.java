package carousel.transport.tcp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PacketReaderTest {
    private final List<ByteBuffer> received = new ArrayList<>();
    private final PacketReader reader = new PacketReader(this::receive);

    private void receive(ByteBuffer packet) {
        received.add(
                ByteBuffer.allocate(packet.remaining()).put(packet.duplicate()).flip());
        packet.order(ByteOrder.LITTLE_ENDIAN).put(packet.position(), (byte) 0); // as a listener may
    }

    /** The packets must not depend on how the stream is split into reads. */
    @Test
    void reassemblesPacketsFromArbitraryChunks() {
        Random random = new Random(7);
        for (int round = 0; round < Seeds.count(300); round++) {
            List<ByteBuffer> sent = new ArrayList<>();
            ByteBuf stream = Unpooled.directBuffer();
            for (int i = 0; i < 20; i++) {
                int limit = i % 7 == 0 ? 65_535 : 300;
                byte[] packet = new byte[1 + random.nextInt(limit)];
                random.nextBytes(packet);
                sent.add(ByteBuffer.wrap(packet));
                stream.writeShort(packet.length).writeBytes(packet);
            }
            int maxChunkBytes = round % 3 == 0 ? 5 : round % 3 == 1 ? 2_000 : 200_000;
            while (stream.isReadable()) {
                int bytes = Math.min(stream.readableBytes(), 1 + random.nextInt(maxChunkBytes));
                ByteBuf chunk = Unpooled.directBuffer(bytes).writeBytes(stream, bytes);
                reader.read(chunk);
                assertEquals(0, chunk.readableBytes());
                chunk.release();
            }
            stream.release();
            assertEquals(sent, received);
            received.clear();
        }
    }

    @Test
    void ignoresEmptyPacket() {
        reader.read(Unpooled.directBuffer().writeShort(0).writeShort(1).writeByte(9));
        assertEquals(List.of(ByteBuffer.wrap(new byte[] {9})), received);
    }
}
