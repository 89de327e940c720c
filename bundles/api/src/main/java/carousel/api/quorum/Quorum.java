package carousel.api.quorum;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports whether this node's partition has quorum (services reference 3, quorum_overview(3)). The quorum bundle
 * registers this service. All methods are thread-safe and do not block.
 *
 * <p>An application that must run in only one partition registers a {@link QuorumListener} and stops working when
 * quorum is lost. This alone does not prevent split brain, because a node remains quorate until it detects the
 * partition. Protect shared resources with fencing.
 */
@ProviderType
public interface Quorum {
    /** Returns the current state, or {@link QuorumState#UNDECIDED} while the node is not running. */
    QuorumState state();

    /** Reports the current state and every later change to a listener, until the returned handle is closed. */
    QuorumTrack track(QuorumListener listener);
}
