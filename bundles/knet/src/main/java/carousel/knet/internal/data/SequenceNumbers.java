package carousel.knet.internal.data;

/**
 * The packet sequence numbers of a link manager, shared by all destinations (knet-wire 2.4). They run from 1 to 65535
 * and skip 0 when they wrap.
 */
public final class SequenceNumbers {
    private static final int MAX_SEQUENCE = 0xffff;

    /** An extra ping carries the sequence number eight times per wraparound, so that idle receivers can track it. */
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

    /** Returns whether every link must get an extra ("untimed") ping before the packet with the newest number. */
    boolean isForcedPingDue() {
        return last % FORCED_PING_PERIOD == 0;
    }
}
