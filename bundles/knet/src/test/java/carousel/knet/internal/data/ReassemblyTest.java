package carousel.knet.internal.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.Payloads;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.PacketCheck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the reassembly of fragments (knet-wire 3.5). */
class ReassemblyTest {
    private final ReassemblyPool pool = new ReassemblyPool();
    private final Reassembly reassembly = new Reassembly(pool, new HandleCounters());

    private static ByteBuffer fragment(int sequence, int count, int number, byte[] data) {
        ByteBuffer buffer = ByteBuffer.allocate(Data.HEADER_BYTES + data.length);
        Data.put(buffer, 0, 1, sequence, 0, true, count, number, 0);
        buffer.put(Data.HEADER_BYTES, data);
        return buffer;
    }

    private PacketCheck add(ByteBuffer fragment) {
        ReassemblyBuffer buffer = reassembly.find(Data.sequence(fragment, 0));
        if (buffer == null) {
            buffer = reassembly.begin(Data.sequence(fragment, 0), Data.fragmentCount(fragment, 0));
        }
        return buffer.has(Data.fragmentNumber(fragment, 0))
                ? PacketCheck.ACCEPTED
                : buffer.add(fragment, 0, fragment.capacity(), reassembly.nextArrival());
    }

    @Test
    void reassemblesFragmentsInAnyOrder() {
        Random random = new Random(5);
        for (int round = 0; round < 200; round++) {
            int size = 1 + random.nextInt(700);
            byte[] message = Payloads.random(round, 2 + random.nextInt(Math.min(65_535, size * 200)));
            int count = (message.length + size - 1) / size;
            List<ByteBuffer> fragments = new ArrayList<>();
            for (int number = 1; number <= count; number++) {
                int start = (number - 1) * size;
                byte[] part = new byte[Math.min(size, message.length - start)];
                System.arraycopy(message, start, part, 0, part.length);
                fragments.add(fragment(round, count, number, part));
                if (random.nextInt(5) == 0) {
                    fragments.add(fragment(round, count, number, part));
                }
            }
            Collections.shuffle(fragments, random);
            for (ByteBuffer fragment : fragments) {
                assertEquals(PacketCheck.ACCEPTED, add(fragment));
            }
            ReassemblyBuffer buffer = assertNotNullBuffer(reassembly.find(round));
            assertTrue(buffer.isComplete());
            byte[] result = new byte[buffer.message().remaining()];
            buffer.message().get(result);
            assertArrayEquals(message, result);
            reassembly.remove(buffer);
            pool.release(buffer);
        }
        assertEquals(0, reassembly.size());
        assertTrue(pool.memoryBytes() <= 65_536, "one buffer is enough");
    }

    @Test
    void rejectsInconsistentFragments() {
        assertEquals(PacketCheck.ACCEPTED, add(fragment(9, 3, 1, new byte[100])));
        assertNotEquals(PacketCheck.ACCEPTED, add(fragment(9, 4, 2, new byte[100])));
        assertNotEquals(PacketCheck.ACCEPTED, add(fragment(9, 3, 2, new byte[99])));
        assertNotEquals(PacketCheck.ACCEPTED, add(fragment(9, 3, 3, new byte[65_500])));
        assertNotEquals(PacketCheck.ACCEPTED, add(fragment(10, 255, 1, new byte[300])));
        assertEquals(PacketCheck.ACCEPTED, add(fragment(11, 2, 2, new byte[65_000])));
        assertNotEquals(PacketCheck.ACCEPTED, add(fragment(11, 2, 1, new byte[600])));
        assertEquals(PacketCheck.ACCEPTED, add(fragment(11, 2, 1, new byte[536])));
        assertTrue(assertNotNullBuffer(reassembly.find(11)).isComplete());
    }

    @Test
    void evictsTheOldestOf32IncompleteMessages() {
        for (int sequence = 100; sequence < 132; sequence++) {
            assertEquals(PacketCheck.ACCEPTED, add(fragment(sequence, 3, 1, new byte[10])));
        }
        assertEquals(PacketCheck.ACCEPTED, add(fragment(100, 3, 2, new byte[10])));
        assertEquals(PacketCheck.ACCEPTED, add(fragment(132, 3, 1, new byte[10])));
        assertEquals(Reassembly.MAX_BUFFERS, reassembly.size());
        assertNotNull(reassembly.find(100));
        assertNull(reassembly.find(101));
    }

    @Test
    void keepsAMessageOfARestartedSenderUntilTheWindowMoves() {
        reassembly.expire(2500);
        add(fragment(160, 3, 1, new byte[10]));
        reassembly.expire(2500 + 32);
        assertEquals(1, reassembly.size());
        reassembly.expire(2500 + 33);
        assertEquals(0, reassembly.size());
    }

    @Test
    void expiresOldMessagesAcrossTheWraparound() {
        add(fragment(65_530, 3, 1, new byte[10]));
        reassembly.expire((65_530 + 32) & 0xffff);
        assertEquals(1, reassembly.size());
        reassembly.expire((65_530 + 33) & 0xffff);
        assertEquals(0, reassembly.size());
    }

    private static ReassemblyBuffer assertNotNullBuffer(@Nullable ReassemblyBuffer buffer) {
        if (buffer == null) {
            throw new AssertionError("no buffer");
        }
        return buffer;
    }
}
