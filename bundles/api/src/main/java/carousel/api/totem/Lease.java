package carousel.api.totem;

import carousel.api.totem.FailoverTimes.Guarantee;

/**
 * The time until which a node may report quorum (totem-protocol 25). Until then, nodes with a quorum of the votes have
 * promised to form no quorate ring without it. Instances are immutable.
 *
 * <p>The guarantee holds while the rate of every node's monotonic clock is within 10 % of real time. That
 * clock stops while the host is suspended, so call {@link #afterSuspend} before comparing a lease with it. No clock shows
 * that a hypervisor has paused the host. The lease then lasts until its end on the node's clock, or until the node learns
 * that the others have continued without it.
 *
 * @param times the guarantee and the times that apply to the current ring
 * @param endNanos when the lease ends, on the clock of the node's event loop. Unused unless {@link #isRequired}
 * @param firstRingSequence the sequence number of the oldest ring that the lease covers. It rises whenever other nodes
 *     may have been quorate without this node
 * @param suspendedNanos the value of {@link carousel.api.loop.EventLoop#suspendedNanos} for which the end is valid
 */
public record Lease(FailoverTimes times, long endNanos, long firstRingSequence, long suspendedNanos) {
    /** The value for a node that is not a ring member. It restricts nothing. */
    public static final Lease NOT_REQUIRED = new Lease(FailoverTimes.UNKNOWN, 0, 0);

    /** Creates a lease for a host that has never been suspended. */
    public Lease(FailoverTimes times, long endNanos, long firstRingSequence) {
        this(times, endNanos, firstRingSequence, 0);
    }

    /**
     * Returns this lease, shortened by the time for which the host has been suspended since it was granted.
     *
     * @param currentSuspendedNanos the current value of {@link carousel.api.loop.EventLoop#suspendedNanos}
     */
    public Lease afterSuspend(long currentSuspendedNanos) {
        return currentSuspendedNanos == suspendedNanos || !isRequired()
                ? this
                : new Lease(
                        times,
                        endNanos - (currentSuspendedNanos - suspendedNanos),
                        firstRingSequence,
                        currentSuspendedNanos);
    }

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
