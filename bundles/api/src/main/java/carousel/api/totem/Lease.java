package carousel.api.totem;

import carousel.api.totem.FailoverTimes.Guarantee;

/**
 * The time until which a node may report quorum (totem-protocol 25). Until then, nodes with a quorum of the votes have
 * promised to form no quorate ring without it. Instances are immutable.
 *
 * <p>The guarantee holds while the rate of every node's monotonic clock is within 1 % of real time.
 *
 * @param times the guarantee and the times that apply to the current ring
 * @param endNanos when the lease ends, on the clock of the node's event loop. Unused unless {@link #isRequired}
 * @param firstRingSequence the sequence number of the ring in which the lease was acquired. It does not cover older
 *     rings, because other nodes may have been quorate without this node in between
 */
public record Lease(FailoverTimes times, long endNanos, long firstRingSequence) {
    /** The value for a node that is not a ring member. It restricts nothing. */
    public static final Lease NOT_REQUIRED = new Lease(FailoverTimes.UNKNOWN, 0, 0);

    /** Returns whether the current ring uses leases. If it does not, the votes alone decide quorum. */
    public boolean isRequired() {
        return times.guarantee() == Guarantee.LEASE;
    }

    /** Returns whether the lease is required and has ended at this time. */
    public boolean hasEnded(long nowNanos) {
        return isRequired() && nowNanos - endNanos >= 0;
    }

    /** Returns whether a node that has counted enough votes in this ring may report quorum at this time. */
    public boolean covers(RingId ring, long nowNanos) {
        return !hasEnded(nowNanos) && Long.compareUnsigned(ring.sequence(), firstRingSequence) >= 0;
    }
}
