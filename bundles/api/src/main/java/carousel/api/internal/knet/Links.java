package carousel.api.internal.knet;

import carousel.api.knet.LinkStatus;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends datagrams between the nodes of a ring. This is the part of {@link Knet} that also exists with {@code
 * totem.transport: udp} and {@code udpu}. Call it only on the event loop. No method blocks.
 */
@ProviderType
public interface Links extends AutoCloseable {
    /**
     * Adds a peer, initially without links.
     *
     * @throws IllegalArgumentException if the id is this node's, has already been added, or is outside 1 to 65535
     */
    void addHost(int hostId, String name);

    /** Removes a peer and closes its links. Does nothing if the peer is unknown. */
    void removeHost(int hostId);

    /**
     * Adds and enables a link to a peer. The link stays down until its transport is available. A static link accepts
     * only its peer's address. A dynamic link starts with an empty access list, which rejects all addresses while
     * access lists are enabled.
     *
     * @throws IllegalArgumentException if the peer is unknown, the link number is in use, a setting is out of range, or
     *     a static and a dynamic link would share a local address
     */
    void addLink(int hostId, LinkSettings settings);

    /** Closes a link. Does nothing if it does not exist. */
    void removeLink(int hostId, int linkNumber);

    /**
     * Sets whether unlisted addresses are rejected ({@code totem.block_unlisted_ips}). A knet link with a configured
     * peer address always rejects them.
     */
    void setAccessLists(boolean enabled);

    /**
     * Sends a message to every reachable peer. Delivery is not guaranteed.
     *
     * @param message 1 to {@link Knet#MAX_MESSAGE_BYTES} bytes between position and limit. The buffer is not modified
     *     and can be reused when the method returns
     * @param loopback whether this node also receives the message, in a later event loop iteration
     */
    void broadcast(ByteBuffer message, boolean loopback);

    /**
     * Sends a message to one peer or to this node, with the same rules as {@link #broadcast}. The message is dropped if
     * the peer is unreachable.
     */
    void unicast(int hostId, ByteBuffer message);

    /** Returns the current maximum payload of a packet, which is the minimum over all usable links. */
    int dataMtuBytes();

    /** Returns the status of all links, including this node's loopback link, ordered by host and link number. */
    List<LinkStatus> links();

    /** Resets all counters to 0. */
    void clearStatistics();

    /** Closes all links. */
    @Override
    void close();
}
