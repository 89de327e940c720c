package carousel.api.internal.totem;

import carousel.api.internal.knet.Connectivity;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The network that a ring runs on. It carries unreliable, unordered datagrams of up to 65536 bytes (totem-protocol 17).
 * Implement {@link #unicast} and {@link #broadcast}. They are called on the event loop and must not block.
 */
@ConsumerType
public interface TotemNetwork {
    /**
     * Sends a datagram to every configured node.
     *
     * @param datagram the datagram, which must be sent or copied before the method returns, and must not be modified
     * @param loopback whether this node also receives the datagram, in a later iteration of the event loop
     */
    void broadcast(ByteBuffer datagram, boolean loopback);

    /** Sends a datagram to one node. A datagram for this node is delivered in a later iteration of the event loop. */
    void unicast(int nodeId, ByteBuffer datagram);

    /**
     * Returns the size of the largest datagram that the network sends efficiently. Messages are not packed together
     * beyond this size, but the network must still send longer datagrams. The value must not change. The default is no
     * limit.
     */
    default int preferredDatagramBytes() {
        return Integer.MAX_VALUE;
    }

    /** Returns the measurements of the paths to the other nodes. Without them, only Corosync's timeouts evict a node. */
    default Connectivity connectivity() {
        return Connectivity.NONE;
    }
}
