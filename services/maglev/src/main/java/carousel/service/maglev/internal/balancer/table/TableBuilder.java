package carousel.service.maglev.internal.balancer.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/** The state of a lookup table while the backends take turns to fill it. */
final class TableBuilder {
    /**
     * The number of slots that one call of {@link #fillNextSlots} fills. It is small, so that the method is called
     * often and the JIT compiles it early while the first table is built.
     */
    private static final int TURNS_PER_CALL = 16;

    /** If fewer than one in this many backends claim a slot in each round, a queue is faster than visiting all. */
    private static final int MAX_VISITS_PER_SLOT = 64;

    private final int[] weights;
    private final int maxWeight;

    /** Each backend's current position in its permutation. */
    private final int[] next;

    /** For each backend, the distance between consecutive slots in its permutation of the table. */
    private final int[] skip;

    /** For each backend, the value that {@code round * weight} must reach before it claims another slot. */
    private final long[] due;

    private final int[] slots;
    private final FreeSlots free;
    private long round = 1;
    private int backend;

    /** Prepares an empty table. {@code maxWeight} is the largest weight and must be positive. */
    TableBuilder(List<String> names, int[] weights, int maxWeight, int size) {
        this.weights = weights;
        this.maxWeight = maxWeight;
        next = new int[names.size()];
        skip = new int[names.size()];
        due = new long[names.size()];
        slots = new int[size];
        free = new FreeSlots(size);
        for (int i = 0; i < next.length; i++) {
            initPermutation(i, names.get(i).getBytes(StandardCharsets.UTF_8));
        }
    }

    private void initPermutation(int index, byte[] name) {
        next[index] = (int) Long.remainderUnsigned(XxHash64.hash(name, 0), slots.length);
        skip[index] = (int) Long.remainderUnsigned(XxHash64.hash(name, 1), slots.length - 1L) + 1;
    }

    /** Fills all slots and returns the backend index of each. */
    int[] finish() {
        if (Arrays.stream(weights).asLongStream().sum() * MAX_VISITS_PER_SLOT < (long) maxWeight * weights.length) {
            fillInOrderOfTurns();
        }
        while (free.count() > 0) {
            fillNextSlots();
        }
        return slots;
    }

    /** Fills the same slots as {@link #fillNextSlots}, without visiting the backends that skip a round. */
    private void fillInOrderOfTurns() {
        // A turn is its round times the number of backends, plus the backend's index.
        PriorityQueue<Long> turns = new PriorityQueue<>();
        for (int i = 0; i < weights.length; i++) {
            if (weights[i] != 0) {
                turns.add((long) weights.length + i);
            }
        }
        while (free.count() > 0) {
            long turn = turns.remove();
            int i = (int) (turn % weights.length);
            claimSlot(i);
            long nextRound = Math.max(turn / weights.length + 1, Math.ceilDiv(due[i], weights[i]));
            turns.add(nextRound * weights.length + i);
        }
    }

    private void claimSlot(int index) {
        due[index] += maxWeight;
        next[index] = free.take(next[index], skip[index]);
        slots[next[index]] = index;
    }

    private void fillNextSlots() {
        int i = backend;
        int left = Math.min(free.count(), TURNS_PER_CALL);
        while (left > 0) {
            if (weights[i] != 0 && round * weights[i] >= due[i]) {
                claimSlot(i);
                left--;
            }
            if (++i == next.length) {
                i = 0;
                round++;
            }
        }
        backend = i;
    }
}
