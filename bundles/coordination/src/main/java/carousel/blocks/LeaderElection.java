package carousel.blocks;

import java.util.Optional;

/**
 * A named election. Candidates lead in the order in which they joined. A leader stays until it steps down, stops or is
 * cut off from the majority. Thread-safe, and cheap to create.
 *
 * <p>A leader that is cut off or paused may still be working when its successor starts. Protect shared resources with
 * the {@linkplain LockHandle#fencingToken fencing token}, which rises with each term.
 */
public final class LeaderElection {
    private final String name;
    private final String lockName;
    private final SharedObjects objects;

    LeaderElection(String name, String lockName, SharedObjects objects) {
        this.name = name;
        this.lockName = lockName;
        this.objects = objects;
    }

    /**
     * Adds a candidate, without blocking. After a term has ended, the candidate queues up again by itself. It also
     * retries while the group is at {@link Limits#MAX_GROUP_LOCK_REQUESTS}.
     *
     * @param listener runs on the callback executor
     * @throws LimitExceededException beyond {@link Limits#MAX_LOCK_REQUESTS}
     */
    public Candidacy join(LeaderListener listener) {
        return Candidacy.start(name, lockName, listener, objects);
    }

    /**
     * Returns the leader, or empty if there is no candidate. The caller need not be a candidate. The read is
     * linearizable and blocks for one round trip.
     *
     * @throws NotAppliedException if no majority is reachable
     */
    public Optional<LockHolder> leader() {
        return new DistributedLock(lockName, objects).holder();
    }
}
