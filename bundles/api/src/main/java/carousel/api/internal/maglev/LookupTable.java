package carousel.api.internal.maglev;

import java.nio.IntBuffer;
import java.util.Arrays;

/**
 * An immutable Maglev lookup table. The unsigned flow hash modulo {@link #size} selects a slot, and the slot contains
 * the index of a backend.
 */
public final class LookupTable {
    /** The table of a pool that has no backend for new flows. */
    public static final LookupTable EMPTY = new LookupTable();

    private static final int MAX_NARROW_INDEX = 0xff;

    /** The slots if every index fits into a byte, as in most pools; otherwise empty. */
    private final byte[] narrow;

    /** The slots if {@link #narrow} is empty. */
    private final int[] wide;

    private final int highest;

    /**
     * Creates a table from a copy of the array.
     *
     * @param slots for each slot, an index into the pool's list of backends
     * @throws IllegalArgumentException if an index is negative
     */
    public LookupTable(int... slots) {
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
        boolean isNarrow = highest <= MAX_NARROW_INDEX;
        wide = isNarrow ? new int[0] : slots.clone();
        narrow = new byte[isNarrow ? slots.length : 0];
        for (int slot = 0; slot < narrow.length; slot++) {
            narrow[slot] = (byte) slots[slot];
        }
    }

    /** Returns the number of slots, which is 0 if the pool has no backend for new flows. */
    public int size() {
        return narrow.length + wide.length;
    }

    /** Returns a slot's index into the pool's list of backends. */
    public int backend(int slot) {
        return narrow.length > 0 ? Byte.toUnsignedInt(narrow[slot]) : wide[slot];
    }

    /** Returns a read-only copy of all slots. */
    public IntBuffer slots() {
        int[] slots = new int[size()];
        Arrays.setAll(slots, this::backend);
        return IntBuffer.wrap(slots).asReadOnlyBuffer();
    }

    /** Returns the highest backend index in any slot, or -1 if the table is empty. */
    int highest() {
        return highest;
    }
}
