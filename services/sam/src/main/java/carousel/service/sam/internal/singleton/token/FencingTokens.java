package carousel.service.sam.internal.singleton.token;

import carousel.api.totem.RingId;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Issues fencing tokens. A token exceeds all that the supervisors have reported, and a floor that rises with the ring
 * sequence number and with the time. The time orders supervisors that share a ring but never meet.
 *
 * <p>For a sequence number below 2^29, the floor is that number in the upper 32 bits, and the time in seconds. Every ring
 * member stores the number, and two quorate rings share a member, so it rises across partitions and restarts.
 *
 * <p>There are more sequence numbers than tokens, so larger numbers cannot each have a range of their own. Their floor
 * is 2^61, plus the time in milliseconds, plus 2^24 for each sequence number up to 2^36. That alone would depend on the
 * clocks, so every supervisor also stores such a token on disk before it lets an instance start.
 *
 * <p>A cluster that was rebuilt from a backup does not know how far its sequence number had risen. It continues in the
 * last range, as if that number were 2^36.
 *
 * <p>Lua and JavaScript compare tokens as doubles, which hold only some of the integers above 2^53. Tokens skip the
 * others, so there each token uses up to 256 seconds of the first floor, or 512 milliseconds of the second.
 */
public final class FencingTokens {
    /** The highest token that all releases accept in a {@code PlacementReport}. */
    public static final long MAX_TOKEN = 1L << 62;

    public static final String EXHAUSTED = "The fencing tokens have reached their limit of " + MAX_TOKEN
            + ". Stop all nodes, delete sam/.fencing-token and sam/.maintenance in their state directories, and reset the highest token of each shared resource.";

    private static final long FIRST_LARGE_TOKEN = 1L << 61;
    private static final int RING_SHIFT = 32;
    private static final int LARGE_RING_SHIFT = 24;
    private static final long FIRST_LARGE_SEQUENCE = FIRST_LARGE_TOKEN >>> RING_SHIFT;
    private static final long MAX_COUNTED_SEQUENCE = 1L << 36;
    private static final long START_OF_LAST_RANGE = FIRST_LARGE_TOKEN + (MAX_COUNTED_SEQUENCE << LARGE_RING_SHIFT);

    /** Keeps a clock that is far ahead from carrying into the ring sequence number. */
    private static final long MAX_SECONDS = 0xF000_0000L;

    private final AtomicLong highest;
    private final LongSupplier epochMillis;
    private long storedToken;

    /** The sequence number of the current ring, limited to {@link #MAX_COUNTED_SEQUENCE}. */
    private long sequence;

    /**
     * Creates the tokens of one supervisor.
     *
     * @param highest the highest token seen, which outlives an update of the bundle
     * @param storedToken the token on this node's disk, or 0
     */
    public FencingTokens(AtomicLong highest, long storedToken, LongSupplier epochMillis) {
        this.highest = highest;
        this.storedToken = storedToken;
        this.epochMillis = epochMillis;
        observe(storedToken);
    }

    /** Returns a token that exceeds those that any ring has issued before this time. */
    public static long afterRestoreAt(long epochMillis) {
        return START_OF_LAST_RANGE + limited(epochMillis);
    }

    public long highest() {
        return highest.get();
    }

    public void observe(long token) {
        highest.accumulateAndGet(token, Math::max);
    }

    public void observeRing(RingId ring) {
        sequence = Long.compareUnsigned(ring.sequence(), MAX_COUNTED_SEQUENCE) < 0
                ? ring.sequence()
                : MAX_COUNTED_SEQUENCE;
        observe(sequence < FIRST_LARGE_SEQUENCE ? sequence << RING_SHIFT : largeFloor());
    }

    public boolean isOfNewestRing(long token) {
        return token >= startOfRing();
    }

    public boolean isExhausted() {
        return successor(highest()) > MAX_TOKEN;
    }

    /** Returns a new token. The tokens must not be {@linkplain #isExhausted exhausted}. */
    public long next() {
        observeClock();
        return highest.updateAndGet(FencingTokens::successor);
    }

    /**
     * Returns a number that orders a maintenance change among the tokens. It skips no integer, because no resource sees
     * it, and the clocks may have to order the changes of two partitions. The tokens must not be exhausted.
     */
    public long nextRevision() {
        observeClock();
        return highest.incrementAndGet();
    }

    private void observeClock() {
        observe(isLarge() ? largeFloor() : startOfRing() + clockMillis() / 1000);
    }

    /** Returns the first integer that a double holds exactly, and that exceeds this one even after its rounding. */
    private static long successor(long token) {
        return Math.max(token + 1, (long) Math.nextUp((double) token));
    }

    /** Returns whether this node would issue only higher tokens after a restart. */
    public boolean isDurable(long token) {
        return token < FIRST_LARGE_TOKEN || token <= storedToken;
    }

    public void stored(long token) {
        storedToken = Math.max(storedToken, token);
    }

    private boolean isLarge() {
        return highest() >= FIRST_LARGE_TOKEN;
    }

    private long largeFloor() {
        long start = highest() >= START_OF_LAST_RANGE
                ? START_OF_LAST_RANGE
                : FIRST_LARGE_TOKEN + (sequence << LARGE_RING_SHIFT);
        return start + clockMillis();
    }

    private long clockMillis() {
        return limited(epochMillis.getAsLong());
    }

    private static long limited(long epochMillis) {
        return Math.max(0, Math.min(epochMillis, MAX_SECONDS * 1000));
    }

    private long startOfRing() {
        int shift = isLarge() ? LARGE_RING_SHIFT : RING_SHIFT;
        return (highest() >>> shift) << shift;
    }
}
