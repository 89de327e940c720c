package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.Revision;
import java.util.Collection;
import java.util.Optional;

/**
 * Carries requests between members. It does not use the ring, so it also reaches a node that has an old cluster key.
 */
public interface Network {
    /**
     * Sends a request to members of a revision, which may include this node, and waits for each response or timeout.
     */
    MemberReplies call(Revision revision, Collection<Integer> nodeIds, MemberRequest request);

    /** Signs a message with the key that authenticates this node. */
    Bytes sign(Bytes message);

    /** Returns the fingerprint of the node that signed a message, or nothing if the signature is invalid. */
    Optional<String> signerOf(Bytes message, Bytes signature);
}
