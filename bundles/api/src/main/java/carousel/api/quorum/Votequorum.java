package carousel.api.quorum;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads and changes the votes of the cluster (votequorum(5), votequorum_overview(3), services reference 4). The quorum
 * bundle registers this service.
 *
 * <p>All methods are thread-safe and do not block. Futures are completed on a thread of the shared executor. They
 * fail with a {@link carousel.api.CorosyncException}: LIBRARY if the node is not running or votequorum is not its
 * {@code quorum.provider}, and TRY_AGAIN if too many requests are already queued for the ring.
 */
@ProviderType
public interface Votequorum {
    /**
     * Returns the votes of a node and of the cluster.
     *
     * @param nodeId the node, or 0 for this node; the future fails with NOT_EXIST if the node is unknown
     */
    CompletableFuture<VotequorumInfo> info(int nodeId);

    /** Returns all nodes that this node has seen since it started, sorted by node id. */
    CompletableFuture<List<NodeVotes>> nodes();

    /**
     * Sets the expected votes on all nodes ({@code corosync-quorumtool -e}). The future completes when the request is
     * queued for sending.
     *
     * @param expectedVotes the new value; the future fails with INVALID_PARAM if it is less than the current total
     *     votes, or if a quorate cluster would lose quorum
     */
    CompletableFuture<Void> setExpectedVotes(long expectedVotes);

    /**
     * Sets the votes of a node ({@code corosync-quorumtool -v}). The future completes when the request is queued for
     * sending.
     *
     * @param nodeId the node, or 0 for the quorum device; the future fails with NAME_NOT_FOUND if the node is unknown
     * @param votes the new value; the future fails with INVALID_PARAM if the cluster would have too few votes for
     *     quorum, or if the required votes would fall below half of their current number
     */
    CompletableFuture<Void> setVotes(int nodeId, long votes);

    /**
     * Ends {@code wait_for_all} on all nodes, like the key {@code quorum.cancel_wait_for_all}. The future completes
     * when the request is queued for sending.
     */
    CompletableFuture<Void> cancelWaitForAll();

    /**
     * Returns the data that was attached to a node with {@link #setExtraInformation}, or an empty array if there is
     * none.
     *
     * @param nodeId the node, or 0 for this node; the future fails with NOT_EXIST if the node is unknown
     */
    default CompletableFuture<byte[]> extraInformation(int nodeId) {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED, "This Votequorum implementation does not support extra information."));
    }

    /**
     * Attaches data to this node, for example the state of a quorum device. All members can read it until the node
     * stops or its quorum device unregisters. The future completes when the data is queued for sending.
     *
     * @param information the data, which is copied; an empty array removes it. The future fails with INVALID_PARAM if
     *     it exceeds 4096 bytes
     */
    default CompletableFuture<Void> setExtraInformation(byte[] information) {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED, "This Votequorum implementation does not support extra information."));
    }

    /**
     * Works like {@link #setExtraInformation}, but fails with NOT_EXIST unless a quorum device is registered on this
     * node. Requests from C clients are handled this way.
     */
    default CompletableFuture<Void> setDeviceExtraInformation(byte[] information) {
        return setExtraInformation(information);
    }

    /** Returns the interface through which a quorum device registers and votes. */
    QuorumDevice device();

    /** Reports the current votes and every later change to a listener, until the returned handle is closed. */
    QuorumTrack track(VotequorumListener listener);
}
