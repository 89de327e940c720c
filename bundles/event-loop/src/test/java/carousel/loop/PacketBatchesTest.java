package carousel.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.itest.doubles.ManualLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacketBatchesTest {
    private static final int MAX_PACKET_BYTES = 65_536;

    private final ManualLoop loop = new ManualLoop();
    private final List<String> received = new ArrayList<>();
    private final PacketBatches<String> batches = new PacketBatches<>(loop, MAX_PACKET_BYTES, this::received);

    private void received(String source, ByteBuffer packet) {
        received.add(source + " " + packet.getInt(packet.position()) + " " + packet.remaining());
        if (source.equals("bad")) {
            throw new IllegalStateException("on purpose");
        }
    }

    private void put(String source, int number, int length) throws InterruptedException {
        ByteBuffer buffer = batches.nextBuffer();
        assertNotNull(buffer);
        int start = buffer.position();
        buffer.putInt(number).position(start + length);
        batches.add(source);
    }

    @Test
    void deliversPacketsInOrderWithSources() throws InterruptedException {
        put("a", 1, 4);
        put("b", 2, MAX_PACKET_BYTES);
        loop.run();
        assertEquals(List.of(), received, "the batch has not been submitted");
        batches.submit();
        put("a", 3, 1_000);
        batches.submit();
        loop.run();
        assertEquals(List.of("a 1 4", "b 2 65536", "a 3 1000"), received);
    }

    @Test
    void overflowsIntoNextBatch() throws InterruptedException {
        for (int i = 0; i < 12; i++) {
            put("a", i, MAX_PACKET_BYTES);
        }
        batches.submit();
        loop.run();
        assertEquals(12, received.size());
        assertEquals("a 11 65536", received.get(11));
    }

    @Test
    void failureOfOnePacketDoesNotAffectOthers() throws InterruptedException {
        put("a", 1, 4);
        put("bad", 2, 4);
        put("a", 3, 4);
        batches.submit();
        assertThrows(IllegalStateException.class, loop::run);
        loop.run();
        assertEquals(List.of("a 1 4", "bad 2 4", "a 3 4"), received);
    }

    /** The reader blocks while the loop holds all batches. */
    @Test
    void closeReleasesBlockedReader() throws InterruptedException {
        for (int i = 0; i < 16; i++) {
            put("a", i, MAX_PACKET_BYTES);
        }
        batches.close();
        assertNull(batches.nextBuffer());
    }
}
