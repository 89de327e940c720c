package carousel.service.maglev.internal.floating;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The state of one set of floating addresses, as this node sees it.
 *
 * @param owner the owner's node id
 * @param ownerName the owner's name; empty if there is no owner
 * @param priority this node's priority, including the weights of its checks
 * @param obstacles for each address that this node knows it cannot serve, the reason
 */
public record FloatingStatus(
        String name,
        List<InetAddress> addresses,
        OptionalInt owner,
        String ownerName,
        int priority,
        Role role,
        Map<InetAddress, String> obstacles) {
    /** This node's part in serving the addresses. */
    public enum Role {
        OWNER,
        /** The node could take over. JSON has these names, so this one stays, although it is not the mode standby. */
        STANDBY,
        /** The node's first checks are running. */
        PENDING,
        /** The node has a problem that prevents it from serving any of the addresses. */
        BLOCKED,
        NO_QUORUM,
        /** The node's priority is 0. */
        EXCLUDED,
        /** An administrator has put the node in standby. */
        MAINTENANCE
    }
}
