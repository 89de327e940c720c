package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Disposition;
import carousel.service.maglev.internal.balancer.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.balancer.packet.counter.TargetCounter;
import carousel.service.maglev.internal.balancer.packet.selection.BackendSelector;
import carousel.service.maglev.internal.balancer.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles ICMP: pings, errors about packets that a backend sent from a virtual address, and errors about packets that
 * the balancer sent to a backend.
 */
final class IcmpInput {
    private static final int HEADER_BYTES = 8;
    private static final int ECHO_REQUEST_V4 = 8;
    private static final int ECHO_REQUEST_V6 = 128;
    private static final int UNREACHABLE_V4 = 3;
    private static final int TIME_EXCEEDED_V4 = 11;
    private static final int PARAMETER_PROBLEM_V4 = 12;
    private static final int FRAGMENTATION_NEEDED = 4;
    private static final int UNREACHABLE_V6 = 1;
    private static final int TOO_BIG_V6 = 2;
    private static final int LAST_ERROR_V6 = 4;
    private static final int MIN_MTU = 576;

    private final BackendSelector selector;
    private final PacketOutput output;
    private final IcmpResponder responder;

    IcmpInput(BackendSelector selector, PacketOutput output, IcmpResponder responder) {
        this.selector = selector;
        this.output = output;
        this.responder = responder;
    }

    /** Processes an unfragmented ICMP message to a virtual address. */
    Disposition toService(PacketContext packet, ForwardingTables tables, PacketSender sender) {
        VirtualService service = tables.services().findWithoutPort(packet.flow, 0);
        if (service == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        packet.service = service;
        if (packet.end - packet.transport < HEADER_BYTES) {
            return packet.drop(DropReason.ICMP_TRUNCATED);
        }
        if (isPing(packet)) {
            return echo(packet, service, tables, sender);
        }
        int type = packet.bytes.get(packet.transport) & 0xff;
        return isError(type, packet.flow.isV6)
                ? error(packet, service, tables, sender)
                : packet.drop(DropReason.ICMP_POLICY);
    }

    private static boolean isPing(PacketContext packet) {
        return (packet.bytes.get(packet.transport) & 0xff) == (packet.flow.isV6 ? ECHO_REQUEST_V6 : ECHO_REQUEST_V4);
    }

    /**
     * Returns whether a fragment of an ICMP message is forwarded to a backend. Fragmented pings are forwarded even if
     * the balancer answers unfragmented pings itself.
     */
    static boolean acceptsFragment(PacketContext packet, VirtualService service) {
        return service.address().echo() != Echo.DROP
                && (!packet.isFirstFragment || (packet.transport < packet.end && isPing(packet)));
    }

    private static boolean isError(int type, boolean isV6) {
        return isV6
                ? type >= UNREACHABLE_V6 && type <= LAST_ERROR_V6
                : type == UNREACHABLE_V4 || type == TIME_EXCEEDED_V4 || type == PARAMETER_PROBLEM_V4;
    }

    private Disposition echo(
            PacketContext packet, VirtualService service, ForwardingTables tables, PacketSender sender) {
        return switch (service.address().echo()) {
            case DROP -> packet.drop(DropReason.ICMP_POLICY);
            case REPLY -> {
                responder.echo(packet, sender);
                yield Disposition.ANSWERED;
            }
            case FORWARD -> {
                DropReason reason = selector.select(packet, service, tables);
                Target target = packet.target;
                yield reason != null || target == null
                        ? packet.drop(reason == null ? DropReason.NO_BACKEND : reason)
                        : output.send(packet, target, tables, false, sender);
            }
        };
    }

    /** Forwards an ICMP error to the backend that owns the flow of the quoted packet. */
    private Disposition error(
            PacketContext packet, VirtualService service, ForwardingTables tables, PacketSender sender) {
        int trafficClass = packet.trafficClass;
        boolean dontFragment = packet.dontFragment;
        boolean isV6 = packet.flow.isV6;
        PackedAddress ours = PackedAddress.of(service.address().address());
        DropReason reason = readQuote(packet, packet.transport + HEADER_BYTES, isV6);
        if (reason == null && !ours.isSourceOf(packet.flow)) {
            reason = DropReason.ICMP_INNER_MISMATCH;
        }
        VirtualService quoted = null;
        if (reason == null) {
            packet.flow.reverse();
            quoted = Protocol.isIcmp(packet.flow.protocol)
                    ? service
                    : tables.services().find(packet.flow);
            if (quoted == null && tables.services().sharesAddressWithHost(service) && !packet.isTrace) {
                return output.sendToHost(packet, sender); // The host needs it, for example to learn a path MTU.
            }
            reason = quoted == null ? DropReason.ICMP_INNER_MISMATCH : null;
        }
        if (quoted == null || reason != null) {
            count(packet, service, ServiceCounter.ICMP_ERROR_UNMATCHED);
            return packet.drop(reason == null ? DropReason.ICMP_INNER_MISMATCH : reason);
        }
        packet.service = quoted;
        reason = selector.selectForError(packet, quoted, tables);
        Target target = packet.target;
        if (reason != null || target == null) {
            return packet.drop(DropReason.NO_BACKEND);
        }
        count(packet, quoted, ServiceCounter.ICMP_ERROR_ROUTED);
        packet.trafficClass = trafficClass;
        packet.dontFragment = dontFragment;
        return output.send(packet, target, tables, false, sender);
    }

    private static void count(PacketContext packet, VirtualService service, ServiceCounter what) {
        if (!packet.isTrace) {
            service.counts().increment(what);
        }
    }

    /**
     * Parses the flow of the packet that an ICMP error quotes. The quote may end eight bytes after that packet's IP
     * header.
     */
    private static @Nullable DropReason readQuote(PacketContext packet, int at, boolean isV6) {
        ByteBuffer bytes = packet.bytes;
        Flow flow = packet.flow;
        if (at + (isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES) > packet.end) {
            return DropReason.ICMP_TRUNCATED;
        }
        if ((bytes.get(at) >>> 4 & 0xf) != (isV6 ? 6 : 4)) {
            return DropReason.ICMP_INNER_MISMATCH;
        }
        int transport;
        if (isV6) {
            flow.protocol = bytes.get(at + 6) & 0xff;
            flow.sourceHigh = bytes.getLong(at + 8);
            flow.sourceLow = bytes.getLong(at + 16);
            flow.destinationHigh = bytes.getLong(at + 24);
            flow.destinationLow = bytes.getLong(at + 32);
            transport = at + HeaderParser.V6_BYTES;
            if (flow.protocol == Protocol.FRAGMENT) {
                return DropReason.ICMP_INNER_FRAGMENT;
            }
        } else {
            flow.protocol = bytes.get(at + 9) & 0xff;
            flow.sourceLow = bytes.getInt(at + 12) & 0xffff_ffffL;
            flow.destinationLow = bytes.getInt(at + 16) & 0xffff_ffffL;
            transport = at + (bytes.get(at) & 0xf) * Integer.BYTES;
            if ((bytes.getShort(at + 6) & 0x1fff) != 0) {
                return DropReason.ICMP_INNER_FRAGMENT;
            }
        }
        flow.noPorts();
        if (Protocol.hasPorts(flow.protocol)) {
            if (transport + Integer.BYTES > packet.end) {
                return DropReason.ICMP_TRUNCATED;
            }
            flow.ports(bytes.getInt(transport));
        }
        return null;
    }

    /**
     * Processes an ICMP message to the balancer's tunnel address, by which a router reports an undeliverable tunnel
     * packet.
     */
    Disposition toSelf(PacketContext packet, ForwardingTables tables) {
        boolean isV6 = packet.flow.isV6;
        if (packet.end - packet.transport < HEADER_BYTES) {
            return packet.drop(DropReason.ICMP_TRUNCATED);
        }
        int message = packet.bytes.getInt(packet.transport);
        int type = message >>> 24;
        int code = message >>> Short.SIZE & 0xff;
        int mtu = packet.bytes.getInt(packet.transport + 4);
        if (!isError(type, isV6)) {
            return packet.drop(DropReason.NO_VIP);
        }
        DropReason reason = readQuote(packet, packet.transport + HEADER_BYTES, isV6);
        if (reason != null) {
            return packet.drop(reason);
        }
        packet.flow.reverse();
        if (!tables.isForTunnelAddress(packet.flow)) {
            return packet.drop(DropReason.ICMP_INNER_MISMATCH);
        }
        packet.flow.reverse();
        boolean isTooBig = isV6 ? type == TOO_BIG_V6 : type == UNREACHABLE_V4 && code == FRAGMENTATION_NEEDED;
        boolean isUnreachable = type == (isV6 ? UNREACHABLE_V6 : UNREACHABLE_V4) && !isTooBig;
        if (!packet.isTrace) {
            for (Target target : tables.targetsAt(packet.flow)) {
                if (isUnreachable) {
                    target.counts.increment(TargetCounter.PASSIVE_SIGNALS);
                } else if (isTooBig) {
                    selector.learnPathMtu(target, Math.max(MIN_MTU, isV6 ? mtu : mtu & 0xffff), packet.nowNanos);
                }
            }
        }
        return Disposition.NOTED;
    }
}
