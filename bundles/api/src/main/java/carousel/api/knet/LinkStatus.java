package carousel.api.knet;

/**
 * A snapshot of the status of a link (knet-wire 7.2).
 *
 * @param hostId the peer's id, or this node's id for the loopback link
 * @param hostName the peer's name
 * @param linkNumber 0 to 7
 * @param transport the name of the transport, or {@code loopback} for the link to this node
 * @param localAddress the local address and port; empty for loopback
 * @param remoteAddress the peer's address and port; empty for loopback, and for a dynamic link that has not received a
 *     packet yet
 * @param enabled whether the link is enabled and its transport is available
 * @param connected whether the link is up according to its heartbeat
 * @param dynamicConnected whether the link is dynamic and the peer's address is known
 * @param active whether the link policy currently sends data on this link
 * @param priority the link's priority
 * @param latencyMicros the moving average of the round-trip time, or 0 before the first pong
 * @param lastPongNanos the time of the last pong on the event loop's clock, or 0 if there was none since the link was
 *     last down
 * @param dataMtuBytes the maximum payload of a packet on this link
 * @param overheadBytes the bytes of a full packet that are not payload: the IP and transport headers, the longest knet
 *     header, the salt and the HMAC. It is 0 until the path MTU is known
 * @param statistics the link's counters
 * @param problem why the transport cannot open the link, for example {@code 127.0.0.1:5405: Address already in use};
 *     empty if there is no problem or the transport is not installed
 */
public record LinkStatus(
        int hostId,
        String hostName,
        int linkNumber,
        String transport,
        String localAddress,
        String remoteAddress,
        boolean enabled,
        boolean connected,
        boolean dynamicConnected,
        boolean active,
        int priority,
        long latencyMicros,
        long lastPongNanos,
        int dataMtuBytes,
        int overheadBytes,
        LinkStatistics statistics,
        String problem) {
    private static final String ADDRESS_TAKEN = "Address already in use";

    /** Returns whether the link is down because another process has bound its local address. */
    public boolean isAddressTaken() {
        return problem.endsWith(ADDRESS_TAKEN);
    }

    /** Creates the status of a link that has no transport problem. */
    public LinkStatus(
            int hostId,
            String hostName,
            int linkNumber,
            String transport,
            String localAddress,
            String remoteAddress,
            boolean enabled,
            boolean connected,
            boolean dynamicConnected,
            boolean active,
            int priority,
            long latencyMicros,
            long lastPongNanos,
            int dataMtuBytes,
            int overheadBytes,
            LinkStatistics statistics) {
        this(
                hostId,
                hostName,
                linkNumber,
                transport,
                localAddress,
                remoteAddress,
                enabled,
                connected,
                dynamicConnected,
                active,
                priority,
                latencyMicros,
                lastPongNanos,
                dataMtuBytes,
                overheadBytes,
                statistics,
                "");
    }
}
