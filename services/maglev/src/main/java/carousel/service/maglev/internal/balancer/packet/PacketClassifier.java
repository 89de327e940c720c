package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Kind;
import carousel.service.maglev.internal.balancer.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.common.ip.Protocol;

/**
 * Classifies a packet by its headers and the forwarding tables. It modifies only the packet's own context, so it may
 * run while earlier packets are still being processed.
 */
final class PacketClassifier {
    private PacketClassifier() {}

    static Kind classify(PacketContext packet, ForwardingTables tables) {
        DropReason reason = HeaderParser.read(packet);
        if (reason != null) {
            return reject(packet, reason);
        }
        if (tables.isForTunnelAddress(packet.flow)) {
            if (Protocol.isIcmp(packet.flow.protocol)) {
                return packet.isFragment ? reject(packet, DropReason.OUTER_FRAGMENT) : Kind.ICMP_TO_SELF;
            }
            reason = TunnelInput.decapsulate(packet, tables.settings().guePort());
            if (reason != null || tables.isForTunnelAddress(packet.flow)) {
                return reject(packet, reason == null ? DropReason.LOOP : reason);
            }
        }
        if (packet.isFragment) {
            return Kind.FRAGMENT;
        }
        return Protocol.isIcmp(packet.flow.protocol) ? Kind.ICMP_TO_SERVICE : Kind.FLOW;
    }

    private static Kind reject(PacketContext packet, DropReason reason) {
        packet.reason = reason;
        return Kind.REFUSED;
    }
}
