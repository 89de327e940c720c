package carousel.blocks;

import org.osgi.annotation.versioning.ConsumerType;

/** Learns when a candidate of a {@link LeaderElection} gains and loses the leadership. The two calls alternate. */
@FunctionalInterface
@ConsumerType
public interface LeaderListener {
    /**
     * Reports that this candidate leads. The leadership continues after the method returns. The method may instead work
     * for as long as {@link LockHandle#isHeld} is true; it is not interrupted. If it throws, the candidate steps down.
     *
     * @param leadership has the fencing token of this term. Close it to step down and queue up again
     */
    void elected(LockHandle leadership);

    /**
     * Reports that the term has ended, for any reason. Called after {@link #elected} has returned. The candidate is not
     * elected again before this method has returned.
     *
     * <p>If the candidate steps down or its member is closed, no other candidate is elected before that either, unless
     * the {@linkplain Coordinator.Builder#revocationTimeout revocation timeout} passes. The method can then still read
     * and write. If the member was cut off, the successor does not wait.
     *
     * @param leadership the handle that {@link #elected} received
     */
    default void revoked(LockHandle leadership) {}
}
