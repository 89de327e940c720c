package carousel.service.cpg.internal;

import static carousel.api.cpg.FragmentType.CONTINUED;
import static carousel.api.cpg.FragmentType.FIRST;
import static carousel.api.cpg.FragmentType.LAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.JoinRequest;
import carousel.itest.doubles.FakeAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Large messages wait in pooled memory. After each test, node 1 must have returned all of it. */
class MessageMemoryTest {
    private static final int FRAGMENT_BYTES = Cpg.MAX_ATOMIC_MESSAGE_BYTES;

    private final FakeRing ring = new FakeRing();
    private final FakeRing.Node one = ring.attached(1);
    private final FakeRing.Node two = ring.attached(2);
    private final FakeAllocator allocator = new FakeAllocator();
    private final Random random = new Random(1);

    /** The calls of node 1's listener, which run only when a test runs them. */
    private final Queue<Runnable> calls = new ArrayDeque<>();

    private final List<ByteBuffer> received = new ArrayList<>();
    private final CpgSession receiver =
            one.service.join(JoinRequest.of("g"), (from, message) -> received.add(message), calls::add);
    private final CpgSession sender = two.join("g", (from, message) -> {});

    @BeforeEach
    void form() {
        one.service.memory().setAllocator(allocator);
        ring.form(one, two);
        ring.run();
        runListener();
    }

    @AfterEach
    void allMemoryIsUnmappedWhenIdle() {
        one.fireSlowTimers();
        one.fireSlowTimers();
        assertEquals(0, allocator.mappedBytes());
    }

    private void runListener() {
        while (!calls.isEmpty()) {
            calls.remove().run();
        }
    }

    private ByteBuffer randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private ByteBuffer send(int length) {
        ByteBuffer message = randomBytes(length);
        CompletableFuture<Void> sent = sender.multicast(message);
        ring.run();
        sent.join();
        return message;
    }

    private void sendFragment(FragmentType type, int messageBytes, ByteBuffer fragment) {
        CompletableFuture<Void> sent = sender.multicastFragment(type, messageBytes, fragment);
        ring.run();
        sent.join();
    }

    private void beginMessage() {
        sendFragment(FIRST, 3 * FRAGMENT_BYTES, ByteBuffer.allocate(FRAGMENT_BYTES));
        assertTrue(allocator.mappedBytes() > 0);
    }

    @Test
    void listenerKeepsItsMessagesWhileTheMemoryIsReused() {
        List<ByteBuffer> sent = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int length : new int[] {10, 1_000_000, 0, MessageMemory.MIN_POOLED_BYTES, 20, 2_500_000}) {
                sent.add(send(length));
            }
            runListener();
        }
        assertEquals(sent, received);
        assertTrue(received.stream().allMatch(ByteBuffer::isReadOnly));
        assertEquals(5, allocator.allocations());
    }

    @Test
    void slowListenerStillGetsAMessageThatAFastOneHasFinished() {
        List<ByteBuffer> early = new ArrayList<>();
        one.join("g", (from, message) -> early.add(message));
        ring.run();
        ByteBuffer message = send(2_500_000);
        one.fireSlowTimers();
        one.fireSlowTimers();
        assertEquals((2 << 20) + (512 << 10), allocator.mappedBytes());
        runListener();
        assertEquals(List.of(message), early);
        assertEquals(List.of(message), received);
    }

    @Test
    void reassemblesFragmentsOfAnyLength() {
        ByteBuffer message = randomBytes(3_000_000);
        int at = 0;
        for (int length : new int[] {0, 1, 0, 7, 200_000, 3, FRAGMENT_BYTES, 900_000}) {
            sendFragment(at == 0 ? FIRST : CONTINUED, message.limit(), message.slice(at, length));
            at += length;
        }
        sendFragment(LAST, message.limit(), message.slice(at, message.limit() - at));
        runListener();
        assertEquals(List.of(message), received);
    }

    @Test
    void usesTheHeapWhenMemoryCannotBeMapped() {
        allocator.exhaust();
        List<ByteBuffer> sent = List.of(send(1_000_000), send(2_500_000));
        runListener();
        assertEquals(sent, received);
    }

    @Test
    void announcedLengthReservesNothing() {
        sendFragment(FIRST, Integer.MAX_VALUE, ByteBuffer.allocate(200_000));
        assertEquals(256 << 10, allocator.mappedBytes());
        sender.cancelFragments();
        ring.run();
    }

    @Test
    void releasesIncompleteMessageWhenItsSenderLeaves() {
        beginMessage();
        sender.abandon();
        ring.run();
    }

    @Test
    void releasesIncompleteMessageWhenItsSendersNodeFails() {
        beginMessage();
        ring.form(one);
        ring.run();
    }

    @Test
    void releasesIncompleteMessageWhenItsSenderBeginsAnother() {
        beginMessage();
        ByteBuffer next = send(2_500_000);
        runListener();
        assertEquals(List.of(next), received);
    }

    @Test
    void releasesIncompleteMessageWhenTheLastListenerLeaves() {
        beginMessage();
        receiver.close();
        ring.run();
    }

    @Test
    void releasesIncompleteMessagesThatExceedTheLimit() {
        ByteBuffer fragment = ByteBuffer.allocate(FRAGMENT_BYTES);
        long limitBytes = one.service.backlog().limitBytes();
        for (long sentBytes = 0; sentBytes <= limitBytes; sentBytes += FRAGMENT_BYTES) {
            sendFragment(sentBytes == 0 ? FIRST : CONTINUED, Integer.MAX_VALUE, fragment);
        }
        assertEquals(0, one.service.assembledBytes());
        assertTrue(allocator.mappedBytes() <= limitBytes + (1 << 20), allocator.mappedBytes() + " bytes");
    }

    @Test
    void releasesTheBacklogOfAnEvictedListener() {
        for (long sentBytes = 0; sentBytes <= one.service.backlog().limitBytes(); sentBytes += 1_000_000) {
            send(1_000_000);
        }
        runListener();
        assertEquals(List.of(), received);
    }

    @Test
    void releasesTheBacklogOfAnAbandonedSession() {
        send(1_000_000);
        receiver.abandon();
        send(1_000_000);
    }

    @Test
    void releasesAMessageThatTheExecutorRejects() {
        boolean[] isRejecting = {false};
        one.service.join(JoinRequest.of("g"), (from, message) -> {}, task -> {
            if (isRejecting[0]) {
                throw new RejectedExecutionException("The executor has shut down.");
            }
            task.run();
        });
        ring.run();
        isRejecting[0] = true;
        send(1_000_000);
        runListener();
    }

    @Test
    void deliversTheBacklogAfterTheBundleStopsAndThenUnmapsIt() {
        ByteBuffer message = send(1_000_000);
        beginMessage();
        one.service.detach();
        one.service.stop("The bundle has stopped.", () -> {});
        assertEquals(1 << 20, allocator.mappedBytes());
        runListener();
        assertEquals(List.of(message), received);
        assertEquals(0, allocator.mappedBytes());
    }

    @Test
    void copiesAFragmentThatHasToWaitForTheRing() {
        ByteBuffer message = randomBytes(400_000);
        ByteBuffer reused = ByteBuffer.allocate(200_000).put(0, message, 0, 200_000);
        one.messagesAllowed = 0;
        CompletableFuture<Void> first = receiver.multicastFragment(FIRST, 400_000, reused);
        ring.run();
        assertFalse(first.isDone());
        assertEquals(256 << 10, allocator.mappedBytes());
        reused.put(0, message, 200_000, 200_000);
        one.messagesAllowed = 100;
        CompletableFuture<Void> last = receiver.multicastFragment(LAST, 400_000, reused);
        ring.run();
        runListener();
        assertTrue(last.isDone());
        assertEquals(List.of(message), received);
    }

    @Test
    void releasesAWaitingFragmentWhenItsSessionEnds() {
        one.messagesAllowed = 0;
        CompletableFuture<Void> waiting = receiver.multicastFragment(FIRST, 400_000, randomBytes(200_000));
        receiver.abandon();
        CompletableFuture<Void> late = receiver.multicastFragment(LAST, 400_000, randomBytes(200_000));
        ring.run();
        assertTrue(waiting.isCompletedExceptionally() && late.isCompletedExceptionally());
    }
}
