package carousel.service.sam.internal.singleton;

import carousel.api.totem.RingId;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Issues fencing tokens without using the disk.
 *
 * <p>The upper 32 bits are the ring sequence number. Every ring member stores that number, and two quorate rings share
 * a member, so it rises across partitions and restarts. Within a ring, a token exceeds all that the supervisors have
 * reported. The lower bits start at the time in seconds, for supervisors that share a ring but never meet.
 */
final class FencingTokens {
    private static final int RING_SHIFT = 32;

    /** Keeps a clock that is far ahead from carrying into the ring sequence number. */
    private static final long MAX_SECONDS = 0xF000_0000L;

    private final AtomicLong highest;
    private final LongSupplier epochSeconds;

    /** {@code highest} outlives an update of the bundle. */
    FencingTokens(AtomicLong highest, LongSupplier epochSeconds) {
        this.highest = highest;
        this.epochSeconds = epochSeconds;
    }

    long highest() {
        return highest.get();
    }

    void observe(long token) {
        highest.accumulateAndGet(token, Math::max);
    }

    void observeRing(RingId ring) {
        observe(ring.sequence() << RING_SHIFT);
    }

    boolean isOfNewestRing(long token) {
        return token >= startOfRing();
    }

    long next() {
        observe(startOfRing() + Math.min(epochSeconds.getAsLong(), MAX_SECONDS));
        return highest.incrementAndGet();
    }

    private long startOfRing() {
        return (highest() >>> RING_SHIFT) << RING_SHIFT;
    }
}
