package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.SharedFlows.Phase;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;

/**
 * A table that maps the keys of flows or clients to backends. An entry has 16 bytes, and a bucket has four entries.
 * Entries are evicted only by age, so a flood of new flows cannot displace established ones. An entry that comes
 * from another table may overflow into the following buckets, because the two tables fill their buckets differently.
 */
@SuppressWarnings("EnumOrdinal") // The ordinal of a phase is stored only in memory.
public final class FlowTable {
    static final int NONE = -1;

    /** The number of backend ids that an entry can represent. */
    static final int MAX_TARGETS = 1 << 24;

    static final int MIN_CAPACITY = 4;

    private static final int WAYS = 4;
    private static final int LONGS = 2;
    private static final int BUCKET_LONGS = WAYS * LONGS;

    /** The number of consecutive buckets that can hold a key. It limits the cost of a lookup in a full table. */
    private static final int MAX_BUCKETS_PER_KEY = 16;

    /** Buckets are selected by the highest bits of a key, because another plane's table may not keep the middle ones. */
    private static final int BUCKET_SHIFT = 40;

    private static final int EXPIRY_SHIFT = 40;
    private static final int EXPIRY_MASK = 0xff_ffff;
    private static final int TARGET_SHIFT = 16;
    private static final Phase[] PHASES = Phase.values();

    /** An expiry time that is further ahead than this has passed and wrapped around. */
    private static final int MAX_REMAINING_SECONDS = 2 * Affinity.MAX_TIMEOUT_SECONDS;

    /** The time in which {@link #sweep} visits all entries. An expiry time wraps around after 194 days. */
    private static final int SWEEP_SECONDS = 7 * 86_400;

    /**
     * The entries, as two longs each. The first is the key. The second holds, from the highest bits down: the expiry
     * time in seconds (24 bits), the backend's id (24), that id's generation (8), and the flow's phase plus one (8; 0 in
     * a free entry).
     */
    private final long[] entries;

    /** The buckets after which a lookup continues with the next bucket. */
    private final BitSet overflowed = new BitSet();

    private final int bucketMask;
    private final long keyBits;

    private long sweptEntries;

    /** Never read. It keeps the compiler from optimising {@link #prefetch} away. */
    @SuppressWarnings("UnusedVariable")
    private long prefetchSink;

    /**
     * Creates a table.
     *
     * @param capacity a power of two, at least {@link #MIN_CAPACITY}
     * @param keyBits the bits in which two keys must agree to be equal
     */
    FlowTable(int capacity, long keyBits) {
        entries = new long[capacity * LONGS];
        bucketMask = capacity / WAYS - 1;
        this.keyBits = keyBits;
    }

    public int capacity() {
        return entries.length / LONGS;
    }

    /** Returns the index of the key's entry, or {@link #NONE}. The entry may have expired. */
    int find(long key) {
        int entry = findInBucket(bucket(key), key);
        return entry != NONE || overflowed.isEmpty() ? entry : findOverflowed(key);
    }

    private int findOverflowed(long key) {
        int first = bucket(key);
        int entry = NONE;
        for (int searched = 1;
                entry == NONE && searched < MAX_BUCKETS_PER_KEY && overflowed.get(first / BUCKET_LONGS);
                searched++) {
            first = nextBucket(first);
            entry = findInBucket(first, key);
        }
        return entry;
    }

    private int findInBucket(int first, long key) {
        for (int at = first; at < first + BUCKET_LONGS; at += LONGS) {
            if (((entries[at] ^ key) & keyBits) == 0 && entries[at + 1] != 0) {
                return at;
            }
        }
        return NONE;
    }

    /** Returns the index of the first live entry after this one, or {@link #NONE}. Pass {@link #NONE} to begin. */
    int next(int entry, int nowSeconds) {
        for (int at = entry == NONE ? 0 : entry + LONGS; at < entries.length; at += LONGS) {
            if (isLive(at, nowSeconds)) {
                return at;
            }
        }
        return NONE;
    }

    /**
     * Prefetches a key's bucket by reading both ends, which may be in different cache lines. Java has no prefetch
     * instruction.
     */
    void prefetch(long key) {
        int first = bucket(key);
        prefetchSink ^= entries[first] ^ entries[first + BUCKET_LONGS - 1];
    }

    private int bucket(long key) {
        return ((int) (key >>> BUCKET_SHIFT) & bucketMask) * BUCKET_LONGS;
    }

    private int nextBucket(int first) {
        return (first + BUCKET_LONGS) & (entries.length - 1);
    }

    long key(int entry) {
        return entries[entry];
    }

    Phase phase(int entry) {
        return PHASES[((int) entries[entry + 1] & 0xff) - 1];
    }

    int generation(int entry) {
        return ((int) entries[entry + 1] >>> Byte.SIZE) & 0xff;
    }

    int target(int entry) {
        return (int) (entries[entry + 1] >>> TARGET_SHIFT) & (MAX_TARGETS - 1);
    }

    int remainingSeconds(int entry, int nowSeconds) {
        return ((int) (entries[entry + 1] >>> EXPIRY_SHIFT) - nowSeconds) & EXPIRY_MASK;
    }

    boolean isLive(int entry, int nowSeconds) {
        return entries[entry + 1] != 0 && remainingSeconds(entry, nowSeconds) <= MAX_REMAINING_SECONDS;
    }

    /** Inserts or replaces an entry. Returns false if its bucket is full. */
    boolean put(long key, Target target, Phase phase, int lifetimeSeconds, int nowSeconds) {
        int index = find(key);
        if (index == NONE) {
            index = freeInBucket(bucket(key), nowSeconds);
        }
        return write(index, key, target, phase, nowSeconds + lifetimeSeconds);
    }

    /** Works like {@link #put}, but also uses the following buckets. */
    boolean putWithOverflow(long key, Target target, Phase phase, int lifetimeSeconds, int nowSeconds) {
        int index = find(key);
        if (index == NONE) {
            index = freeWithOverflow(key, nowSeconds);
        }
        return write(index, key, target, phase, nowSeconds + lifetimeSeconds);
    }

    private boolean write(int index, long key, Target target, Phase phase, int expirySeconds) {
        if (index == NONE) {
            return false;
        }
        long value = ((long) expirySeconds << EXPIRY_SHIFT)
                | ((long) target.id << TARGET_SHIFT)
                | ((long) target.generation << Byte.SIZE)
                | (phase.ordinal() + 1);
        if (entries[index] != key || entries[index + 1] != value) { // most packets need no write
            entries[index] = key;
            entries[index + 1] = value;
        }
        return true;
    }

    void remove(int entry) {
        entries[entry + 1] = 0;
    }

    /**
     * Erases entries that expired long ago, before their time wraps around. Call it whenever the time changes, and
     * before any other use at the new time. The work is proportional to the elapsed time.
     */
    void sweep(int elapsedSeconds, int nowSeconds) {
        if (elapsedSeconds > SWEEP_SECONDS) {
            Arrays.fill(entries, 0); // all have expired, and their times may already look current
            return;
        }
        for (long left = ((long) capacity() * elapsedSeconds + SWEEP_SECONDS - 1) / SWEEP_SECONDS; left > 0; left--) {
            int at = (int) (sweptEntries++ % capacity()) * LONGS;
            int expiredSeconds = -remainingSeconds(at, nowSeconds) & EXPIRY_MASK;
            // A lookup can still use an entry that has expired recently.
            if (!isLive(at, nowSeconds) && expiredSeconds > MAX_REMAINING_SECONDS) {
                remove(at);
            }
        }
    }

    /** Shortens the lookups again after entries that had overflowed have expired or been removed. */
    void recomputeOverflow(int nowSeconds) {
        overflowed.clear();
        for (int at = next(NONE, nowSeconds); at != NONE; at = next(at, nowSeconds)) {
            markOverflow(key(at), at);
        }
    }

    private void markOverflow(long key, int entry) {
        for (int first = bucket(key); first / BUCKET_LONGS != entry / BUCKET_LONGS; first = nextBucket(first)) {
            overflowed.set(first / BUCKET_LONGS);
        }
    }

    /** Returns a free entry that a lookup of the key reaches from now on, or {@link #NONE}. */
    private int freeWithOverflow(long key, int nowSeconds) {
        int first = bucket(key);
        for (int searched = 0; searched < MAX_BUCKETS_PER_KEY; searched++) {
            int entry = freeInBucket(first, nowSeconds);
            if (entry != NONE) {
                markOverflow(key, entry);
                return entry;
            }
            first = nextBucket(first);
        }
        return NONE;
    }

    private int freeInBucket(int first, int nowSeconds) {
        for (int at = first; at < first + BUCKET_LONGS; at += LONGS) {
            if (!isLive(at, nowSeconds)) {
                return at;
            }
        }
        return NONE;
    }

    /** Copies the entries to an empty table, established ones first. Returns how many of those did not fit. */
    int copyTo(FlowTable other, int nowSeconds) {
        int rejected = 0;
        for (int at = next(NONE, nowSeconds); at != NONE; at = next(at, nowSeconds)) {
            if (isEstablished(phase(at)) && !copyEntry(at, other, other.freeWithOverflow(key(at), nowSeconds))) {
                rejected++;
            }
        }
        for (int at = next(NONE, nowSeconds); at != NONE; at = next(at, nowSeconds)) {
            if (!isEstablished(phase(at))) {
                copyEntry(at, other, other.freeInBucket(other.bucket(key(at)), nowSeconds));
            }
        }
        return rejected;
    }

    private boolean copyEntry(int entry, FlowTable other, int otherEntry) {
        if (otherEntry != NONE) {
            System.arraycopy(entries, entry, other.entries, otherEntry, LONGS);
        }
        return otherEntry != NONE;
    }

    /** A closing connection counts too, because the server may still be sending after the client's FIN. */
    static boolean isEstablished(Phase phase) {
        return phase != Phase.SYN;
    }

    /** Passes the index of each live entry in one part of the table to the action; see {@link #count}. */
    void forEach(int part, int partEntries, int nowSeconds, IntConsumer action) {
        int end = Math.min(entries.length, (part + 1) * partEntries * LONGS);
        for (int at = part * partEntries * LONGS; at < end; at += LONGS) {
            if (isLive(at, nowSeconds)) {
                action.accept(at);
            }
        }
    }

    /**
     * Counts the live flows per target in one part of the table, which may be too large to scan in one go.
     *
     * @param part the index of the part, from 0
     * @param counts incremented by target id; must cover every target
     */
    public void count(int part, int partEntries, int nowSeconds, int[] counts) {
        forEach(part, partEntries, nowSeconds, at -> counts[target(at)]++);
    }
}
