package carousel.api.quorum;

import carousel.api.totem.RingId;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives changes of votes and quorum (votequorum_trackstart(3)). The first callbacks report the current state.
 * Callbacks run in order on threads of the shared executor, and never concurrently.
 */
@ConsumerType
public interface VotequorumListener {
    /** Handles a new ring. A quorum device must now cast its vote for this ring. */
    default void nodesChanged(RingId ring, List<Integer> members) {}

    /**
     * Handles a quorum decision.
     *
     * @param nodes all known nodes, including former members, sorted by node id. A registered quorum device is listed
     *     first, as node 0
     */
    default void quorumChanged(boolean quorate, List<NodeVotes> nodes) {}

    /** Handles a change of the expected votes, an unsigned 32-bit number. */
    default void expectedVotesChanged(long expectedVotes) {}

    /**
     * Reports new extra information of a node. A new listener receives the existing information of all nodes before its
     * first {@link #quorumChanged}.
     *
     * @param information empty when it was removed; the array belongs to the listener
     */
    default void extraInformationChanged(int nodeId, byte[] information) {}
}
