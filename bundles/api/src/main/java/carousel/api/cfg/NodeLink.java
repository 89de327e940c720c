package carousel.api.cfg;

/**
 * This node's view of a link to another node. For the local node, it describes the local endpoint of the link.
 *
 * @param linkNumber 0 to 7
 * @param transport the name of the transport, for example {@code udp} or {@code sctp}
 * @param enabled whether the link is enabled and its transport is available
 * @param connected whether the link is up according to its heartbeat
 * @param dynamicConnected whether the link is dynamic and the peer's address is known
 * @param mtuBytes the maximum payload of a packet; 65535 for the local node
 * @param localAddress this node's numeric address on the link
 * @param remoteAddress the peer's numeric address on the link
 */
public record NodeLink(
        int linkNumber,
        String transport,
        boolean enabled,
        boolean connected,
        boolean dynamicConnected,
        int mtuBytes,
        String localAddress,
        String remoteAddress) {}
