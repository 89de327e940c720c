package carousel.knet.internal.data;

import java.util.Arrays;

/**
 * Tracks which of a host's last 4096 packets have been seen (knet-wire 3.4). It follows libknet 1.25, because the rule
 * used from 1.34 delivers late duplicates twice. One bit set records delivered packets, and another records started
 * reassemblies.
 */
public final class DuplicateWindow {
    public static final int SLOTS = 4096;

    private static final int SLOT_MASK = SLOTS - 1;
    private static final int NUMBERS = 65_536;

    /** The bit set that all unused windows share, so that idle hosts need no memory. Never modified. */
    private static final long[] EMPTY = new long[SLOTS / Long.SIZE];

    private long[] seen = EMPTY;
    private long[] seenFragment = EMPTY;
    private int reference;

    /** Returns the newest sequence number, or 0 if nothing has been received. */
    public int reference() {
        return reference;
    }

    /** Returns whether this packet has been delivered. Call {@link #moveTo} first. */
    boolean contains(int sequence) {
        return isSet(seen, sequence);
    }

    /** Returns whether a reassembly has been started for this packet. Call {@link #moveTo} first. */
    boolean containsFragment(int sequence) {
        return isSet(seenFragment, sequence);
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    void markSeen(int sequence) {
        if (seen == EMPTY) {
            seen = new long[EMPTY.length];
        }
        set(seen, sequence);
    }

    /** Marks a packet's reassembly as started. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    void markSeenFragment(int sequence) {
        if (seenFragment == EMPTY) {
            seenFragment = new long[EMPTY.length];
        }
        set(seenFragment, sequence);
    }

    /**
     * Clears the window and makes {@code newReference} the newest sequence number. If it is 0, the next packet supplies
     * that number.
     */
    @SuppressWarnings("ReferenceEquality") // compares instances
    public void reset(int newReference) {
        if (seen != EMPTY) {
            Arrays.fill(seen, 0);
        }
        if (seenFragment != EMPTY) {
            Arrays.fill(seenFragment, 0);
        }
        reference = newReference;
    }

    /** Moves the window to include a sequence number, and forgets the numbers that drop out. */
    public void moveTo(int sequence) {
        if (reference == 0) {
            reference = sequence;
        }
        int distance = distance(sequence);
        if (distance < SLOTS) {
            return;
        }
        // The distance counts backwards from the newest sequence number, modulo 65536. A distance above 61439 means
        // that the packet is at most 4096 ahead. Any other packet is far outside the window, so reset the window.
        if (distance <= NUMBERS - 1 - SLOTS) {
            reset(sequence);
            return;
        }
        int slot = sequence & SLOT_MASK;
        int skipped = reference & SLOT_MASK;
        do {
            skipped = (skipped + 1) & SLOT_MASK;
            clear(seen, skipped);
            clear(seenFragment, skipped);
        } while (skipped != slot);
        reference = sequence;
    }

    private int distance(int sequence) {
        if (sequence == reference) {
            return 0;
        }
        return sequence < reference ? reference - sequence - 1 : NUMBERS - (sequence - reference);
    }

    private static boolean isSet(long[] set, int sequence) {
        return (set[(sequence & SLOT_MASK) >> 6] & 1L << (sequence & 63)) != 0;
    }

    private static void set(long[] set, int sequence) {
        set[(sequence & SLOT_MASK) >> 6] |= 1L << (sequence & 63);
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    private static void clear(long[] set, int slot) {
        if (set != EMPTY) {
            set[slot >> 6] &= ~(1L << (slot & 63));
        }
    }
}
