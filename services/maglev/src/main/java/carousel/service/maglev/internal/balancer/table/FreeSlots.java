package carousel.service.maglev.internal.balancer.table;

/**
 * Tracks the unassigned slots of a Maglev lookup table, and finds the first one in a backend's order of preference (its
 * permutation). The table size must be prime.
 */
final class FreeSlots {
    private static final byte TAKEN = -1;

    /**
     * Marks the taken slots. With one byte per slot it is a quarter of the lookup table's size, so that the search for
     * a free slot stays in the CPU caches.
     */
    private final byte[] marks;

    /**
     * Lists the free slots once only a few remain. Finding these by probing would take half of all the steps needed to
     * build the table.
     */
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

    /**
     * Takes the first free slot in the sequence {@code from}, {@code from + skip} and so on, modulo the table size.
     * This sequence visits every slot.
     */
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

    /**
     * Returns the first free slot in the sequence {@code from}, {@code from + skip} and so on. Each iteration probes
     * two slots, so that the CPU can read them in parallel.
     */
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

    /**
     * Wraps a negative slot index around by adding the table size. Uses no branch, because the CPU could not predict
     * it.
     */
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

    /**
     * Takes the first free slot in the sequence {@code from}, {@code from + skip} and so on. Instead of probing, it
     * computes the number of steps to each remaining free slot.
     */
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
