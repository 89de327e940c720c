package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.SharedFlows.Phase;
import java.nio.ByteBuffer;

/** The BPF map {@code affinities}. An entry holds a tag, its expiry time and the backend's row (affinity.h). */
final class AffinityTable extends BucketTable {
    private static final int TAG_SHIFT = 34;
    private static final int EXPIRY_SHIFT = 14;
    private static final int EXPIRY_MASK = 0xf_ffff;
    private static final int MAX_AFFINITY = 1 << 17;

    /** The XDP program counts time in units of 2^30 ns. */
    private static final int UNIT_SHIFT = 30;

    /** The minimum size, so that the table keeps the low bits that {@code ConnectionHash.CLIENT_BITS} specifies. */
    private static final int MIN_BUCKETS = 128;

    /** A client usually has several flows. */
    private static final int FLOWS_PER_CLIENT = 4;

    AffinityTable(ByteBuffer entries) {
        super(entries, TAG_SHIFT);
    }

    /** Returns the number of buckets that goes with a connection table of this many buckets. */
    static int buckets(int connectionBuckets) {
        return Math.max(MIN_BUCKETS, connectionBuckets / FLOWS_PER_CLIENT);
    }

    /** Converts a timeout to the XDP program's units, rounding up. */
    static int units(int seconds) {
        return (int) ((seconds * NANOS_PER_SECOND + (1L << UNIT_SHIFT) - 1) >>> UNIT_SHIFT);
    }

    private static int remainingUnits(long entry, long nanoTime) {
        return (int) ((entry >>> EXPIRY_SHIFT) - (nanoTime >>> UNIT_SHIFT)) & EXPIRY_MASK;
    }

    @Override
    boolean isLive(long entry, long nanoTime) {
        return remainingUnits(entry, nanoTime) <= MAX_AFFINITY;
    }

    @Override
    int remainingSeconds(long entry, long nanoTime) {
        return (int) (((long) remainingUnits(entry, nanoTime) << UNIT_SHIFT) / NANOS_PER_SECOND);
    }

    @Override
    Phase phase(long entry) {
        return Phase.DATAGRAM;
    }

    @Override
    long timeAndPhase(Phase phase, int remainingSeconds, long nanoTime) {
        return (((nanoTime >>> UNIT_SHIFT) + units(remainingSeconds)) & EXPIRY_MASK) << EXPIRY_SHIFT;
    }
}
