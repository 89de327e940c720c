package carousel.api.quorum;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives quorum and membership changes (quorum_overview(3), notification model 1). Register it as a service or pass
 * it to {@link Quorum#track}. The first callbacks report the current state.
 *
 * <p>Callbacks run in order on threads of the shared executor, and never concurrently. An exception from a callback
 * is logged and does not remove the listener.
 */
@ConsumerType
public interface QuorumListener {
    /**
     * Handles a quorum decision. Called at the end of every synchronisation, even if the result is unchanged, and
     * whenever quorum changes for another reason.
     */
    void quorumChanged(QuorumState state);

    /** Handles a new ring. {@link #quorumChanged} follows when all members have synchronised. */
    default void membershipChanged(MembershipChange change) {}
}
