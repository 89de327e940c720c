package carousel.api.totem;

/**
 * The guarantee and the times that apply to a node's current ring. They depend on the configuration, on the quorum rule
 * and on the software of the members. Components that need one of these times use this record, and derive none of their
 * own. Instances are immutable.
 *
 * @param guarantee what prevents two quorate partitions
 * @param toleratedPauseMillis how long a node may be paused or cut off without causing a ring change
 * @param leaseMillis the longest time for which a lease is granted; 0 unless the guarantee is {@link Guarantee#LEASE}
 * @param failoverMillis how long the other members take to start a ring without a node that has lost power
 * @param deviceWaitMillis how much longer they can wait for a quorum device before they are quorate, or 0
 * @param overlapMillis how long an isolated node that is not paused can stay quorate after the others have become
 *     quorate without it; 0 with a lease. It has no meaning if both partitions stay quorate
 */
public record FailoverTimes(
        Guarantee guarantee,
        long toleratedPauseMillis,
        long leaseMillis,
        long failoverMillis,
        long deviceWaitMillis,
        long overlapMillis) {
    /** The times of a node that is not running, or is not a ring member, such as a satellite. */
    public static final FailoverTimes UNKNOWN = new FailoverTimes(Guarantee.TIMEOUTS, 0, 0, 0, 0, 0);

    /** The mechanism that prevents two quorate partitions. */
    public enum Guarantee {
        /**
         * A node is quorate only while it holds a {@link Lease}, so two partitions are never quorate at once, with the
         * exceptions in {@code docs/operating/guarantees.md}.
         */
        LEASE,
        /** Corosync's timeouts apply. Two partitions can be quorate for up to {@link #overlapMillis}. */
        TIMEOUTS,
        /** Both partitions stay quorate, because of {@code two_node} or because there is no quorum provider. */
        NONE
    }
}
