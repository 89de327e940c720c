package carousel.service.maglev.internal.packet.selection;

/**
 * The connection table, which maps a flow's hash to its backend. An entry has 16 bytes, and a bucket has four entries.
 * Entries are evicted only by age, so a flood of new flows cannot displace established ones.
 */
public final class FlowTable {
    static final int NONE = -1;

    // States of a flow.

    static final int SYN = 1;
    static final int OPEN = 2;
    static final int CLOSING = 3;
    static final int DATAGRAM = 4;

    /** The number of backend ids that an entry can represent. */
    static final int MAX_TARGETS = 1 << 24;

    private static final int WAYS = 4;
    private static final int LONGS = 2;
    private static final int BUCKET_SHIFT = 20;
    private static final int SEEN_SHIFT = 40;
    private static final int SEEN_MASK = 0xff_ffff;
    private static final int TARGET_SHIFT = 16;
    private static final int[] LIFETIME_SECONDS = {0, 60, 900, 10, 60};

    /**
     * The entries, as two longs each. The first is the flow's hash. The second holds, from the highest bits down: the
     * last-seen time in seconds (24 bits), the backend's id (24), that id's generation (8), and the flow's state (8; 0
     * in a free entry).
     */
    private final long[] entries;

    private final int bucketMask;

    /** Never read. It keeps the compiler from optimising {@link #prefetch} away. */
    @SuppressWarnings("UnusedVariable")
    private long prefetchSink;

    /** Creates a table. The capacity must be a power of two and at least 4. */
    public FlowTable(int capacity) {
        entries = new long[capacity * LONGS];
        bucketMask = capacity / WAYS - 1;
    }

    public int capacity() {
        return entries.length / LONGS;
    }

    /** Returns the index of the flow's entry, or {@link #NONE}. The entry may have expired. */
    int find(long hash) {
        int first = bucket(hash);
        for (int at = first; at < first + WAYS * LONGS; at += LONGS) {
            if (entries[at] == hash && entries[at + 1] != 0) {
                return at;
            }
        }
        return NONE;
    }

    /**
     * Prefetches a flow's bucket by reading both ends, which may be in different cache lines. Java has no prefetch
     * instruction.
     */
    void prefetch(long hash) {
        int first = bucket(hash);
        prefetchSink ^= entries[first] ^ entries[first + WAYS * LONGS - 1];
    }

    private int bucket(long hash) {
        return ((int) (hash >>> BUCKET_SHIFT) & bucketMask) * WAYS * LONGS;
    }

    int state(int entry) {
        return (int) entries[entry + 1] & 0xff;
    }

    int generation(int entry) {
        return ((int) entries[entry + 1] >>> Byte.SIZE) & 0xff;
    }

    int target(int entry) {
        return (int) (entries[entry + 1] >>> TARGET_SHIFT) & (MAX_TARGETS - 1);
    }

    boolean isExpired(int entry, int nowSeconds) {
        return isExpired(entries[entry + 1], nowSeconds);
    }

    private static boolean isExpired(long value, int nowSeconds) {
        int age = (nowSeconds - (int) (value >>> SEEN_SHIFT)) & SEEN_MASK;
        return age > LIFETIME_SECONDS[(int) value & 0xff];
    }

    /** Updates an entry's last-seen time and state. */
    void refresh(int entry, int nowSeconds, int state) {
        long value = value(nowSeconds, target(entry), generation(entry), state);
        if (entries[entry + 1] != value) {
            entries[entry + 1] = value;
        }
    }

    /** Inserts or replaces a flow's entry. Returns false if its bucket is full. */
    boolean put(long hash, int nowSeconds, int target, int generation, int state) {
        int index = find(hash);
        if (index == NONE) {
            index = free(hash, nowSeconds);
        }
        if (index == NONE) {
            return false;
        }
        entries[index] = hash;
        entries[index + 1] = value(nowSeconds, target, generation, state);
        return true;
    }

    private int free(long hash, int nowSeconds) {
        int first = bucket(hash);
        for (int at = first; at < first + WAYS * LONGS; at += LONGS) {
            if (entries[at + 1] == 0 || isExpired(entries[at + 1], nowSeconds)) {
                return at;
            }
        }
        return NONE;
    }

    private static long value(int nowSeconds, int target, int generation, int state) {
        return ((nowSeconds & (long) SEEN_MASK) << SEEN_SHIFT)
                | ((long) target << TARGET_SHIFT)
                | ((long) generation << Byte.SIZE)
                | state;
    }

    /** Returns a table of another size with as many of these flows as fit. */
    FlowTable resized(int capacity) {
        FlowTable other = new FlowTable(capacity);
        for (int at = 0; at < entries.length; at += LONGS) {
            if (entries[at + 1] != 0) {
                int index = other.free(entries[at], (int) (entries[at + 1] >>> SEEN_SHIFT));
                if (index != NONE) {
                    System.arraycopy(entries, at, other.entries, index, LONGS);
                }
            }
        }
        return other;
    }

    /**
     * Counts the live flows per target in one part of the table, which may be too large to scan in one go.
     *
     * @param part the index of the part, from 0
     * @param counts incremented by target id; must cover every target
     */
    public void count(int part, int partEntries, int nowSeconds, int[] counts) {
        int end = Math.min(entries.length, (part + 1) * partEntries * LONGS);
        for (int at = part * partEntries * LONGS; at < end; at += LONGS) {
            if (entries[at + 1] != 0 && !isExpired(entries[at + 1], nowSeconds)) {
                counts[target(at)]++;
            }
        }
    }
}
