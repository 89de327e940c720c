package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.os.RegionPool;
import carousel.api.internal.os.SharedMemory.Region;
import carousel.itest.doubles.FakeAllocator;
import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventQueueTest {
    private final FakeAllocator allocator = new FakeAllocator();
    private final ManualLoop loop = new ManualLoop();
    private final RegionPool pool = new RegionPool(allocator, 1 << 20, loop);
    private final EventMemory memory = new EventMemory(pool);
    private final EventQueue queue = new EventQueue(memory);

    private static ByteBuffer bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static ByteBuffer joined(ByteBuffer head, ByteBuffer tail) {
        return ByteBuffer.allocate(head.remaining() + tail.remaining())
                .put(head.duplicate())
                .put(tail.duplicate())
                .flip();
    }

    @Test
    void roundTripsEventsOfAnyLength() throws IOException {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            Queue<ByteBuffer> expected = new ArrayDeque<>();
            long bytes = 0;
            for (int step = 0; step < 500; step++) {
                if (random.nextInt(3) > 0) {
                    ByteBuffer head = bytes(random, random.nextInt(200));
                    ByteBuffer tail = bytes(random, random.nextInt(random.nextInt(10) == 0 ? 200_000 : 3_000));
                    queue.add(head, tail);
                    expected.add(joined(head, tail));
                    bytes += head.remaining() + tail.remaining();
                    assertEquals(0, head.position());
                } else if (!expected.isEmpty()) {
                    bytes -= expected.element().remaining();
                    assertEquals(expected.remove(), queue.first(), "seed " + seed);
                    queue.removeFirst();
                }
                assertEquals(expected.isEmpty(), queue.isEmpty());
                assertEquals(bytes, queue.bytes());
            }
            queue.clear();
            assertTrue(queue.isEmpty());
            assertEquals(0, queue.bytes());
            assertNull(queue.first());
        }
    }

    @Test
    void returnsEventsInNativeByteOrder() throws IOException {
        queue.add(ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(0, 1234), ByteBuffer.allocate(0));
        assertEquals(1234, Objects.requireNonNull(queue.first()).getInt(0));
    }

    @Test
    void queueOfOneSmallEventIsSmall() throws IOException {
        queue.add(ByteBuffer.allocate(24), ByteBuffer.allocate(0));
        assertEquals(16 << 10, allocator.mappedBytes());
    }

    @Test
    void eventThatIsALittleLongerThanTheLastUsesItsMemory() throws IOException {
        queue.add(ByteBuffer.allocate(1_000_100), ByteBuffer.allocate(0));
        queue.removeFirst();
        queue.add(ByteBuffer.allocate(1_000_101), ByteBuffer.allocate(0));
        assertEquals(1, allocator.allocations());
    }

    @Test
    void largeBacklogUsesFewChunksAndReturnsThemWhenItDrains() throws IOException {
        for (int i = 0; i < 40_000; i++) {
            queue.add(ByteBuffer.allocate(184), ByteBuffer.allocate(1000));
        }
        assertEquals(40_000_000, queue.payloadBytes());
        assertTrue(allocator.allocations() < 80, allocator.allocations() + " chunks");
        assertTrue(allocator.mappedBytes() < queue.bytes() * 1.15, allocator.mappedBytes() + " bytes");
        while (!queue.isEmpty()) {
            queue.removeFirst();
        }
        assertTrue(allocator.mappedBytes() <= 1 << 20, allocator.mappedBytes() + " bytes");
        pool.close();
        assertEquals(0, allocator.mappedBytes());
    }

    /** Simulates group members that read at different speeds and also have private events. */
    @Test
    void clientsOfOneGroupShareTheirMemory() throws IOException {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            List<EventQueue> queues = List.of(new EventQueue(memory), new EventQueue(memory), new EventQueue(memory));
            List<Queue<ByteBuffer>> expected = List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
            for (int step = 0; step < 500; step++) {
                int one = random.nextInt(queues.size());
                switch (random.nextInt(5)) {
                    case 0, 1 -> {
                        List<ByteBuffer> parts = new ArrayList<>();
                        for (int i = random.nextInt(8); i >= 0; i--) {
                            parts.add(bytes(random, random.nextInt(i == 3 ? 100_000 : 50)));
                        }
                        ByteBuffer head = bytes(random, 24);
                        for (int to = 0; to < queues.size(); to++) {
                            for (ByteBuffer part : parts) {
                                queues.get(to).add(head, part);
                                expected.get(to).add(joined(head, part));
                            }
                        }
                    }
                    case 2 -> {
                        ByteBuffer own = bytes(random, random.nextInt(100));
                        queues.get(one).add(own, ByteBuffer.allocate(0));
                        expected.get(one).add(own);
                    }
                    default -> {
                        for (int i = random.nextInt(20);
                                i >= 0 && !expected.get(one).isEmpty();
                                i--) {
                            assertEquals(
                                    expected.get(one).remove(), queues.get(one).first(), "seed " + seed);
                            queues.get(one).removeFirst();
                        }
                    }
                }
            }
            queues.forEach(EventQueue::clear);
            assertEquals(0, memory.bytes(), "seed " + seed);
        }
    }

    @Test
    void oneCopyOfAnEventIsEnoughForAll() throws IOException {
        Random random = new Random(1);
        List<EventQueue> queues = List.of(new EventQueue(memory), new EventQueue(memory), new EventQueue(memory));
        EventMemory memoryOfOne = new EventMemory(pool);
        List<EventQueue> all = new ArrayList<>(queues);
        all.add(new EventQueue(memoryOfOne));
        long bytes = 0;
        for (int i = 0; i < 100; i++) {
            ByteBuffer head = bytes(random, 24);
            for (EventQueue each : all) { // the fragments of a message of zeros differ only in their headers
                each.add(head.putInt(16, 1), ByteBuffer.allocate(100_000));
                each.add(head.putInt(16, 2), ByteBuffer.allocate(100_000));
                each.add(head.putInt(16, 3), ByteBuffer.allocate(1 + i));
            }
            bytes += 3 * 24 + 200_001 + i;
        }
        assertTrue(memory.bytes() < memoryOfOne.bytes() * 1.1, memory.bytes() + " for " + bytes); // hashes may collide
        assertEquals(bytes, queues.get(2).bytes());
        queues.get(0).clear();
        queues.get(1).clear();
        assertTrue(memory.bytes() >= bytes);
        queues.get(2).clear();
        assertEquals(0, memory.bytes());
    }

    /** Equal events must count separately, or a client that reads nothing would never reach its limit. */
    @Test
    void queueUsesEachCopyOnlyOnce() throws IOException {
        new EventQueue(memory).add(ByteBuffer.allocate(24), ByteBuffer.allocate(1000));
        for (int i = 0; i < 100; i++) {
            queue.add(ByteBuffer.allocate(24), ByteBuffer.allocate(1000));
        }
        assertTrue(memory.bytes() >= 102_400, memory.bytes() + " bytes");
    }

    @Test
    void poolUnmapsOnlyTheChunksThatStayUnused() throws IOException {
        Region idle = pool.take(64 << 10);
        Region busy = pool.take(16 << 10);
        pool.release(idle);
        for (int i = 0; i < 6; i++) {
            pool.release(busy);
            loop.advanceMillis(500);
            assertSame(busy, pool.take(16 << 10));
        }
        assertEquals(16 << 10, allocator.mappedBytes());
        pool.release(busy);
        loop.advanceMillis(2000);
        assertEquals(0, allocator.mappedBytes());
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void poolUnmapsAChunkThatIsReleasedAfterItWasClosed() throws IOException {
        Region late = pool.take(16 << 10);
        pool.close();
        assertEquals(16 << 10, allocator.mappedBytes());
        pool.release(late);
        assertEquals(0, allocator.mappedBytes());
    }

    @Test
    void poolKeepsTheNewestChunksUpToItsLimit() throws IOException {
        Region oldest = pool.take(512 << 10);
        Region large = pool.take(512 << 10);
        Region small = pool.take(16 << 10);
        List.of(oldest, large, small).forEach(pool::release);
        assertEquals(528 << 10, allocator.mappedBytes());
        assertSame(large, pool.take(300 << 10));
        assertSame(small, pool.take(10 << 10));
        assertNotSame(oldest, pool.take(512 << 10));
    }
}
