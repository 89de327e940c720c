package carousel.api.maglev;

import java.nio.IntBuffer;

/**
 * An immutable Maglev lookup table. The unsigned flow hash modulo {@link #size} selects a slot, and the slot contains
 * the index of a backend.
 */
public final class LookupTable {
    /** The table of a pool that has no backend for new flows. */
    public static final LookupTable EMPTY = new LookupTable();

    private final int[] slots;
    private final int highest;

    /**
     * Creates a table from a copy of the array.
     *
     * @param slots for each slot, an index into the pool's list of backends
     * @throws IllegalArgumentException if an index is negative
     */
    public LookupTable(int... slots) {
        this.slots = slots.clone();
        int maxIndex = -1;
        int allBits = 0;
        for (int backend : slots) {
            if (backend > maxIndex) {
                maxIndex = backend;
            }
            allBits |= backend;
        }
        highest = maxIndex;
        if (allBits < 0) {
            throw new IllegalArgumentException("The lookup table contains a negative backend index.");
        }
    }

    /** Returns the number of slots, which is 0 if the pool has no backend for new flows. */
    public int size() {
        return slots.length;
    }

    /** Returns a slot's index into the pool's list of backends. */
    public int backend(int slot) {
        return slots[slot];
    }

    /** Returns a read-only view of all slots. */
    public IntBuffer slots() {
        return IntBuffer.wrap(slots).asReadOnlyBuffer();
    }

    /** Returns the highest backend index in any slot, or -1 if the table is empty. */
    int highest() {
        return highest;
    }
}
