package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.SharedFlows.Phase;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/**
 * A BPF hash table whose entries are single words, so that Java and the XDP program share it without locks. The low bits
 * of a key select a bucket. An entry has the high bits of the key on top, and a backend's row at the bottom.
 */
abstract class BucketTable {
    static final int BUCKET_BYTES = 64;
    static final long NANOS_PER_SECOND = 1_000_000_000;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int WAYS = BUCKET_BYTES / Long.BYTES;
    private static final int HOME_SHIFT = 22;
    private static final int NONE = -1;

    private final ByteBuffer entries;
    private final int tagShift;
    private final int bucketMask;

    /** Receives an entry, and the bits of its key that the table has kept. */
    interface Visitor {
        void visit(long key, long entry);
    }

    BucketTable(ByteBuffer entries, int tagShift) {
        this.entries = entries.order(ByteOrder.LITTLE_ENDIAN);
        this.tagShift = tagShift;
        bucketMask = entries.capacity() / BUCKET_BYTES - 1;
    }

    /** Returns whether a nonzero entry has not expired. {@code nanoTime} is the time on the XDP program's clock. */
    abstract boolean isLive(long entry, long nanoTime);

    abstract int remainingSeconds(long entry, long nanoTime);

    abstract Phase phase(long entry);

    /** Returns the bits of an entry between its tag and its row. */
    abstract long timeAndPhase(Phase phase, int remainingSeconds, long nanoTime);

    static int row(long entry) {
        return (int) entry & (BackendRows.ROWS - 1);
    }

    private long read(int at) {
        return (long) LONGS.getVolatile(entries, at);
    }

    /** Returns the offset of a key's entry of this attempt, in the order in which the XDP program searches. */
    private int offset(long key, int attempt) {
        int way = ((int) (key >>> HOME_SHIFT) - attempt) & (WAYS - 1);
        return ((int) key & bucketMask) * BUCKET_BYTES + way * Long.BYTES;
    }

    private boolean hasKey(long entry, long key) {
        return (entry ^ key) >>> tagShift == 0;
    }

    /** Returns the entry of a key, or 0 if it has none that is live. */
    long find(long key, long nanoTime) {
        for (int attempt = 0; attempt < WAYS; attempt++) {
            long entry = read(offset(key, attempt));
            if (hasKey(entry, key)) {
                return isLive(entry, nanoTime) ? entry : 0;
            }
        }
        return 0;
    }

    /** Inserts or replaces an entry. Evicts only a flow that has sent nothing but a SYN. Returns false if that fails. */
    boolean put(long key, int row, Phase phase, int remainingSeconds, long nanoTime) {
        int at = place(key, nanoTime);
        if (at != NONE) {
            long entry = (key >>> tagShift << tagShift) | timeAndPhase(phase, remainingSeconds, nanoTime) | row;
            LONGS.setRelease(entries, at, entry);
        }
        return at != NONE;
    }

    private int place(long key, long nanoTime) {
        int free = NONE;
        int halfOpen = NONE;
        for (int attempt = WAYS - 1; attempt >= 0; attempt--) {
            int at = offset(key, attempt);
            long entry = read(at);
            if (hasKey(entry, key)) {
                return at;
            }
            if (entry == 0 || !isLive(entry, nanoTime)) {
                free = at;
            } else if (phase(entry) == Phase.SYN) {
                halfOpen = at;
            }
        }
        return free == NONE ? halfOpen : free;
    }

    void remove(long key) {
        for (int attempt = 0; attempt < WAYS; attempt++) {
            if (hasKey(read(offset(key, attempt)), key)) {
                LONGS.setRelease(entries, offset(key, attempt), 0L);
            }
        }
    }

    /** Visits the live entries. */
    void forEach(long nanoTime, Visitor visitor) {
        for (int at = 0; at < entries.capacity(); at += Long.BYTES) {
            long entry = entries.getLong(at);
            if (entry != 0 && isLive(entry, nanoTime)) {
                visitor.visit((entry >>> tagShift << tagShift) | (at / BUCKET_BYTES), entry);
            }
        }
    }

    /**
     * Fills this table from a smaller one, and does nothing for any other. The additional bits of the keys are unknown,
     * so an entry is copied to each bucket that it could belong to. The unused copies expire.
     */
    void growFrom(BucketTable smaller) {
        int bytes = smaller.entries.capacity();
        for (int at = 0; bytes < entries.capacity() && at < entries.capacity(); at += bytes) {
            entries.put(at, smaller.entries, 0, bytes);
        }
    }

    /**
     * Removes the entries that have expired or whose backend is no longer in use. Must run at least every 20 minutes,
     * because timestamps wrap around. Forwarding continues during the sweep.
     *
     * @return the number of remaining entries
     */
    int sweep(IntPredicate isUsed, long nanoTime) {
        int left = 0;
        for (int at = 0; at < entries.capacity(); at += Long.BYTES) {
            long entry = read(at);
            if (entry == 0) {
                continue;
            }
            boolean isKept = isLive(entry, nanoTime) && isUsed.test(row(entry));
            if (isKept || !LONGS.compareAndSet(entries, at, entry, 0L)) {
                left++;
            }
        }
        return left;
    }
}
