package carousel.ipc.internal.cfg;

import carousel.api.CorosyncStatus;
import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ShutdownMode;
import carousel.ipc.internal.message.IpcMessages;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Builds the responses and events of the cfg service (ipc-wire 8). Each field is listed with its offset; the header
 * takes 24 bytes.
 *
 * <pre>
 * id                     size    fields
 *  0 ring status        10272    count 24, 16 names of 128 from 32, 16 strings of 512 from 2080
 *  1 reenable              24
 *  2 track                 24
 *  3 stop tracking         24
 *  8 kill node             24
 *  9 shutdown              24
 * 10 shutdown vote (event) 32    flags 24
 * 11 addresses         32+16n    family 24 (2 or 10), count 28, addresses of 16 from 32
 * 12 local node            32    node 24
 * 13 vote recorded         24
 * 14 reload                24
 * 15 reopen logs           24
 * 16 node status         4200    version 24, node 28, reachable u8 32, remote 33, external 34,
 *                                wire versions: minimum 35, maximum 36, current 37; 8 links of 520 from 40
 * link: enabled u8, connected u8, dynamically connected u8, mtu 4, source 8, destination 264
 * </pre>
 */
final class CfgResponses {
    static final int RING_STATUS = 0;
    static final int REENABLED = 1;
    static final int TRACK = 2;
    static final int TRACK_STOP = 3;
    static final int KILLED = 8;
    static final int SHUTDOWN = 9;
    static final int SHUTDOWN_VOTE = 10;
    static final int ADDRESSES = 11;
    static final int LOCAL_NODE = 12;
    static final int VOTE_RECORDED = 13;
    static final int RELOADED = 14;
    static final int LOGS_REOPENED = 15;
    static final int NODE_STATUS = 16;

    /** The error code of a shutdown vote that has timed out. */
    static final int TIMEOUT = 5;

    private static final int RING_STATUS_BYTES = 10_272;
    private static final int MAX_LINKS = 16;
    private static final int NAMES = 32;
    private static final int NAME_BYTES = 128;
    private static final int TEXTS = 2080;
    private static final int TEXT_BYTES = 512;

    private static final int NODE_STATUS_BYTES = 4200;
    private static final int STATUS_LINKS = 8;
    private static final int LINKS = 40;
    private static final int LINK_BYTES = 520;
    private static final int ADDRESS_TEXT_BYTES = 256;

    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int ADDRESS_BYTES = 16;

    /**
     * The size of a response with one field. An error response also has this size if the successful response would be
     * longer.
     */
    private static final int SHORT_BYTES = 32;

    private CfgResponses() {}

    /**
     * Lists each local link with one character per node: {@code n} for this node, a digit with the link's status bits,
     * or {@code d} if the node has no such link.
     */
    static ByteBuffer ringStatus(List<NodeState> nodes) {
        ByteBuffer response = IpcMessages.message(RING_STATUS, RING_STATUS_BYTES);
        List<NodeLink> own = nodes.stream()
                .filter(NodeState::local)
                .flatMap(node -> node.links().stream())
                .limit(MAX_LINKS)
                .toList();
        response.putInt(24, own.size());
        for (int i = 0; i < own.size(); i++) {
            NodeLink link = own.get(i);
            StringBuilder text = new StringBuilder();
            nodes.forEach(node -> text.append(character(node, link.linkNumber())));
            IpcMessages.putText(
                    response, NAMES + i * NAME_BYTES, NAME_BYTES, link.linkNumber() + " " + link.localAddress());
            IpcMessages.putText(response, TEXTS + i * TEXT_BYTES, TEXT_BYTES, text.toString());
        }
        return response;
    }

    private static char character(NodeState node, int linkNumber) {
        if (node.local()) {
            return 'n';
        }
        return node.links().stream()
                .filter(link -> link.linkNumber() == linkNumber)
                .findFirst()
                .map(link -> (char) ('0'
                        + (link.enabled() ? 1 : 0)
                        + (link.connected() ? 2 : 0)
                        + (link.dynamicConnected() ? 4 : 0)))
                .orElse('d');
    }

    static ByteBuffer shutdownVote(ShutdownMode mode, int error) {
        return IpcMessages.message(SHUTDOWN_VOTE, SHORT_BYTES, error).putInt(24, mode.number());
    }

    /** Builds the response with a node's addresses. All have the same address family, so the first decides it. */
    static ByteBuffer addresses(List<InetAddress> addresses) {
        ByteBuffer response = IpcMessages.message(ADDRESSES, SHORT_BYTES + addresses.size() * ADDRESS_BYTES);
        boolean isIpv6 = !addresses.isEmpty() && addresses.get(0) instanceof Inet6Address;
        response.putInt(24, isIpv6 ? AF_INET6 : AF_INET).putInt(28, addresses.size());
        for (int i = 0; i < addresses.size(); i++) {
            response.put(SHORT_BYTES + i * ADDRESS_BYTES, addresses.get(i).getAddress());
        }
        return response;
    }

    /** Builds the error response to a request that would return fields. */
    static ByteBuffer error(int id, CorosyncStatus status) {
        return IpcMessages.message(id, SHORT_BYTES, status.number());
    }

    static ByteBuffer ringStatusError(CorosyncStatus status) {
        return IpcMessages.message(RING_STATUS, RING_STATUS_BYTES, status.number());
    }

    static ByteBuffer localNode(int nodeId) {
        return IpcMessages.message(LOCAL_NODE, SHORT_BYTES).putInt(24, nodeId);
    }

    /**
     * Builds a node status response. {@code wireVersion} is reported as the highest and the current knet protocol
     * version. Released Corosync versions report 0 for both, and all report 0 as the lowest version.
     */
    static ByteBuffer nodeStatus(NodeState node, byte wireVersion) {
        boolean isKnet = node.usesKnet();
        ByteBuffer response = IpcMessages.message(NODE_STATUS, NODE_STATUS_BYTES)
                .putInt(24, 1)
                .putInt(28, node.nodeId())
                .put(32, bit(node.reachable()))
                .put(36, isKnet ? wireVersion : 0)
                .put(37, isKnet ? wireVersion : 0);
        for (NodeLink link : node.links()) {
            if (link.linkNumber() < STATUS_LINKS) {
                int at = LINKS + link.linkNumber() * LINK_BYTES;
                response.put(at, bit(link.enabled()))
                        .put(at + 1, bit(link.connected()))
                        .put(at + 2, bit(link.dynamicConnected()))
                        .putInt(at + 4, link.mtuBytes());
                // Without knet, Corosync puts the remote address in the source field and leaves the destination empty.
                IpcMessages.putText(
                        response, at + 8, ADDRESS_TEXT_BYTES, isKnet ? link.localAddress() : link.remoteAddress());
                IpcMessages.putText(
                        response, at + 8 + ADDRESS_TEXT_BYTES, ADDRESS_TEXT_BYTES, isKnet ? link.remoteAddress() : "");
            }
        }
        return response;
    }

    private static byte bit(boolean set) {
        return (byte) (set ? 1 : 0);
    }
}
