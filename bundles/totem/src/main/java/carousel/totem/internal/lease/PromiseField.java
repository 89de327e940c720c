package carousel.totem.internal.lease;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * The promise in a pong (totem-wire 19).
 *
 * <pre>
 * 0 flags | 1 duration in ms (4) | 5 first ring (8) | 13 last ring (8)
 * </pre>
 *
 * <p>A promise from outside the ring has a negative duration.
 */
final class PromiseField {
    private static final int DURATION_OFFSET = 1;
    private static final int FIRST_RING_OFFSET = 5;
    private static final int LAST_RING_OFFSET = 13;
    private static final int SETTLED = 1;
    private static final int LEFT_OUT = 2;

    private PromiseField() {}

    /**
     * Writes a promise. The duration is rounded down, so the receiver never counts on more than the sender keeps.
     *
     * @param isSettled whether the promises of the sender's previous process have expired
     * @param durationNanos how long the promise lasts, or 0 for no promise
     */
    static void put(ByteBuffer pong, int at, boolean isSettled, long durationNanos, long firstRing, long lastRing) {
        pong.put(at, (byte) (isSettled ? SETTLED : 0));
        putRange(pong, at, toMillis(durationNanos), firstRing, lastRing);
    }

    /** Turns a field without a promise into a promise from outside the ring. */
    static void putFromOutside(ByteBuffer pong, int at, long durationNanos, long firstRing, long lastRing) {
        putRange(pong, at, -toMillis(durationNanos), firstRing, lastRing);
    }

    private static int toMillis(long nanos) {
        return (int) Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), Integer.MAX_VALUE);
    }

    private static void putRange(ByteBuffer pong, int at, int durationMillis, long firstRing, long lastRing) {
        pong.putInt(at + DURATION_OFFSET, durationMillis);
        pong.putLong(at + FIRST_RING_OFFSET, firstRing);
        pong.putLong(at + LAST_RING_OFFSET, lastRing);
    }

    /** Starts the range after the last ring that had a majority and lacked the receiver, and flags that (O-13). */
    static void putLeftOut(ByteBuffer pong, int at, long ringSequence) {
        pong.put(at, (byte) (pong.get(at) | LEFT_OUT));
        pong.putLong(at + FIRST_RING_OFFSET, ringSequence + 1);
    }

    /** Returns the sequence of the sender's last ring with a majority that lacked the receiver, or 0 if it names none. */
    static long leftOutOf(ByteBuffer pong, int at) {
        return (pong.get(at) & LEFT_OUT) == 0 ? 0 : pong.getLong(at + FIRST_RING_OFFSET) - 1;
    }

    static boolean isSettled(ByteBuffer pong, int at) {
        return (pong.get(at) & SETTLED) != 0;
    }

    static boolean isFromOutside(ByteBuffer pong, int at) {
        return pong.getInt(at + DURATION_OFFSET) < 0;
    }

    /** Returns the duration, which is 0 if the pong has no promise. */
    static long durationNanos(ByteBuffer pong, int at) {
        return TimeUnit.MILLISECONDS.toNanos(Math.abs((long) pong.getInt(at + DURATION_OFFSET)));
    }

    /** Returns whether a ring sequence lies in the range of rings for which the promise is valid. */
    static boolean covers(ByteBuffer pong, int at, long ringSequence) {
        return Long.compareUnsigned(pong.getLong(at + FIRST_RING_OFFSET), ringSequence) <= 0
                && Long.compareUnsigned(ringSequence, pong.getLong(at + LAST_RING_OFFSET)) <= 0;
    }
}
