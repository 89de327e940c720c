package carousel.knet.internal.data;

/**
 * The packet sequence numbers of a handle, shared by all destinations (knet-wire 2.4). They run from 1 to 65535 and
 * skip 0 when they wrap.
 */
public final class SequenceNumbers {
    private static final int MAX_SEQUENCE = 0xffff;

    /** A ping is forced eight times per cycle, so that receivers that get little data can still track the numbers. */
    private static final int FORCED_PING_PERIOD = MAX_SEQUENCE / 8;

    private int last;

    /** Allocates and returns the next number. */
    int next() {
        last = last == MAX_SEQUENCE ? 1 : last + 1;
        return last;
    }

    /** Returns the last allocated number, or 0 before the first. */
    public int last() {
        return last;
    }

    /** Returns whether an untimed ping must be sent on every link before the packet with the last allocated number. */
    boolean isForcedPingDue() {
        return last % FORCED_PING_PERIOD == 0;
    }
}
