package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import carousel.service.maglev.internal.packet.Passage.Kind;

/**
 * Classifies a packet by its headers and the tables. It modifies only the packet context, so it may run before earlier
 * packets are finished.
 */
final class Triage {
    private Triage() {}

    static Kind of(Passage packet, Tables tables) {
        DropReason reason = Headers.read(packet);
        if (reason != null) {
            return refuse(packet, reason);
        }
        if (tables.isOurs(packet.flow)) {
            if (Protocol.isIcmp(packet.flow.protocol)) {
                return packet.isFragment ? refuse(packet, DropReason.OUTER_FRAGMENT) : Kind.ICMP_TO_SELF;
            }
            reason = TunnelInput.open(packet, tables.settings().guePort());
            if (reason != null || tables.isOurs(packet.flow)) {
                return refuse(packet, reason == null ? DropReason.LOOP : reason);
            }
        }
        if (packet.isFragment) {
            return Kind.FRAGMENT;
        }
        return Protocol.isIcmp(packet.flow.protocol) ? Kind.ICMP_TO_SERVICE : Kind.FLOW;
    }

    private static Kind refuse(Passage packet, DropReason reason) {
        packet.reason = reason;
        return Kind.REFUSED;
    }
}
