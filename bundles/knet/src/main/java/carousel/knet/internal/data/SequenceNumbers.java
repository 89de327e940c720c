package carousel.knet.internal.data;

/**
 * The packet sequence numbers of a link manager, shared by all destinations (knet-wire 2.4). They run from 1 to 65535
 * and skip 0 when they wrap.
 */
public final class SequenceNumbers {
    private static final int MAX_SEQUENCE = 0xffff;

    /**
     * After this many packets, an extra ping announces the current sequence number. Hosts that receive none of the
     * packets can thus follow the number as it wraps around.
     */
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

    /**
     * Returns whether an extra ping, which announces the current sequence number, must be sent on every link before the
     * next packet.
     */
    boolean isForcedPingDue() {
        return last % FORCED_PING_PERIOD == 0;
    }
}
