package carousel.service.maglev.internal.floating;

import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;

/**
 * The state of one set of floating addresses, as this node sees it.
 *
 * @param owner the owner's node id
 * @param priority this node's priority
 */
public record FloatingStatus(String name, List<InetAddress> addresses, OptionalInt owner, int priority, Role role) {
    /** This node's part in serving the addresses. */
    public enum Role {
        OWNER,
        /** The node could take over. */
        STANDBY,
        /** The node's first checks are running. */
        PENDING,
        /** The node has a problem that prevents it from serving any of the addresses. */
        BLOCKED,
        NO_QUORUM,
        /** The node's priority is 0. */
        EXCLUDED
    }
}
