package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.CoordinatorStatus.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Node 1 is the only voter. Its state of 30 values does not fit into half of the small heap. */
class SmallHeapTest {
    private static final long SMALL_HEAP_BYTES = 4 << 20;
    private static final long LARGE_HEAP_BYTES = 64 << 20;
    private static final int VALUES = 30;

    private final TimedGroup group = new TimedGroup(1, 2);
    private final SimulatedDisk disk = new SimulatedDisk();

    private Coordinator open(int node, long heapBytes) {
        Coordinator member = Coordinator.builder(group.cpg(node))
                .voters(1)
                .maxStateBytes(16 << 20)
                .open(
                        node == 1 ? disk.newStore() : null,
                        group.threads().newProcess(heapBytes),
                        SimulatedCallbacks.of(group));
        group.advance(20_000);
        return member;
    }

    private void close(Coordinator member) {
        var _ = member.leave();
        group.advance(3000);
    }

    private void put(Coordinator member, int key) {
        CompletableFuture<?> write = member.map("large", Codec.BYTES).putAsync("" + key, new byte[100_000]);
        group.advance(500);
        assertTrue(write.isDone());
        write.join();
    }

    private void fill(Coordinator member) {
        for (int key = 0; key < VALUES; key++) {
            put(member, key);
        }
    }

    private static int size(Coordinator member) {
        return member.map("large", Codec.BYTES).getLocalByPrefix("").size();
    }

    private static void assertReportsItsHeap(Coordinator member) {
        assertEquals(State.FAILED, member.status().state());
        assertTrue(member.status().reason().contains("half of this member's heap"), member.status()::toString);
    }

    @Test
    void limitThatExceedsHalfOfTheHeapIsLowered() {
        Coordinator voter = open(1, SMALL_HEAP_BYTES);

        assertInstanceOf(
                LimitExceededException.class,
                assertThrows(CompletionException.class, () -> fill(voter)).getCause());
        assertEquals(20, size(voter));
        assertEquals(State.AVAILABLE, voter.status().state());
    }

    @Test
    void memberLeavesWhenTheStateOutgrowsItsHeap() {
        Coordinator voter = open(1, LARGE_HEAP_BYTES);
        Coordinator small = open(2, SMALL_HEAP_BYTES);
        assertEquals(State.AVAILABLE, small.status().state());

        fill(voter);

        assertReportsItsHeap(small);
        assertEquals(VALUES, size(voter));
    }

    @Test
    void joiningMemberDoesNotLoadAStateThatIsTooLarge() {
        Coordinator voter = open(1, LARGE_HEAP_BYTES);
        fill(voter);

        assertReportsItsHeap(open(2, SMALL_HEAP_BYTES));
        put(voter, VALUES);
    }

    @Test
    void storedStateSurvivesAStartWithTooSmallAHeap() {
        Coordinator first = open(1, LARGE_HEAP_BYTES);
        fill(first);
        close(first);

        Coordinator small = open(1, SMALL_HEAP_BYTES);
        assertReportsItsHeap(small);
        close(small);

        assertEquals(VALUES, size(open(1, LARGE_HEAP_BYTES)));
    }
}
