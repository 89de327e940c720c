package carousel.service.maglev.internal.table;

/**
 * Tracks a table's unassigned slots and finds the first one in a backend's permutation. The table size must be prime.
 */
final class FreeSlots {
    private static final byte TAKEN = -1;

    /** One byte per slot, a quarter of the table's size, so that the search stays in the CPU caches. */
    private final byte[] marks;

    /** The last few free slots, listed explicitly because probing for them would take half of the build's steps. */
    private final int[] last;

    private int count;

    FreeSlots(int size) {
        marks = new byte[size];
        last = new int[(int) Math.sqrt(size) / 2];
        count = size;
    }

    int count() {
        return count;
    }

    /** Takes the first free slot of {@code from}, {@code from + skip} and so on. This sequence visits every slot. */
    int take(int from, int skip) {
        if (count <= last.length) {
            return takeNearest(from, skip);
        }
        int slot = walk(marks, from, skip);
        marks[slot] = TAKEN;
        if (--count == last.length) {
            listLast();
        }
        return slot;
    }

    /** Returns the first free slot of the sequence. Probes two slots per iteration, which the CPU can overlap. */
    private static int walk(byte[] marks, int from, int skip) {
        int size = marks.length;
        int twice = wrapped(skip + skip - size, size) - size;
        int first = from;
        int second = wrapped(from + skip - size, size);
        while ((marks[first] & marks[second]) == TAKEN) {
            first = wrapped(first + twice, size);
            second = wrapped(second + twice, size);
        }
        return first + ((second - first) & marks[first]); // branch-free: isTaken(first) ? second : first
    }

    /** Adds the size to a negative index. Avoids a branch, which would be unpredictable. */
    private static int wrapped(int slot, int size) {
        return slot + ((slot >> 31) & size);
    }

    private void listLast() {
        int slot = -1;
        for (int i = 0; i < last.length; i++) {
            slot = walk(marks, slot + 1, 1);
            last[i] = slot;
        }
    }

    /** Takes the free slot that the sequence reaches first, by computing the number of steps to each. */
    private int takeNearest(int from, int skip) {
        int size = marks.length;
        long stepsForOne = inverse(skip, size);
        int nearest = 0;
        int fewest = size;
        for (int i = 0; i < count; i++) {
            int steps = (int) (wrapped(last[i] - from, size) * stepsForOne % size);
            if (steps < fewest) {
                fewest = steps;
                nearest = i;
            }
        }
        int slot = last[nearest];
        last[nearest] = last[--count];
        return slot;
    }

    /** Returns the multiplicative inverse modulo a prime, by the extended Euclidean algorithm. */
    private static int inverse(int number, int prime) {
        int larger = prime;
        int smaller = number;
        int largerFactor = 0;
        int smallerFactor = 1;
        while (smaller != 0) {
            int quotient = larger / smaller;
            int rest = larger - quotient * smaller;
            int restFactor = largerFactor - quotient * smallerFactor;
            larger = smaller;
            largerFactor = smallerFactor;
            smaller = rest;
            smallerFactor = restFactor;
        }
        return wrapped(largerFactor, prime);
    }
}
