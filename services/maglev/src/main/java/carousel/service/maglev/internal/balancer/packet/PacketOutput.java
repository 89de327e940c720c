package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.DropReason;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Disposition;
import carousel.service.maglev.internal.balancer.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import java.nio.ByteBuffer;

/**
 * The output stage: sends a packet to its backend, through a tunnel or directly. An oversized packet is fragmented, or
 * the client gets an ICMP error if the packet must not be fragmented.
 */
final class PacketOutput {
    private static final PackedAddress LOOPBACK_V4 = new PackedAddress(false, 0, 0x7f00_0001);
    private static final PackedAddress LOOPBACK_V6 = new PackedAddress(true, 0, 1);

    /** Replaces the identification 0 in fragments, for which a raw socket would choose a new one in each fragment. */
    private static final short NONZERO_IDENTIFICATION = (short) 0x8000;

    private final IcmpResponder responder;
    private final Fragmenter fragmenter = new Fragmenter();
    private int identification;

    PacketOutput(IcmpResponder responder) {
        this.responder = responder;
    }

    /**
     * Sends the packet to its target. A packet redirected to another balancer is marked so that it is not redirected
     * again.
     */
    Disposition send(
            PacketContext packet, Target target, ForwardingTables tables, boolean isRedirect, PacketSender sender) {
        int innerBytes = packet.length();
        int maxBytes = maxBytes(target, tables, packet.nowNanos);
        if (innerBytes > maxBytes && !Fragmenter.canSplit(packet, maxBytes)) {
            responder.tooBig(packet, maxBytes, sender);
            return packet.drop(DropReason.PTB_SENT);
        }
        int recursion = recursion(packet, target, isRedirect);
        boolean isSent = (innerBytes <= maxBytes || packet.isTrace)
                ? transmit(packet, target, recursion, sender)
                : transmitFragments(packet, target, recursion, maxBytes, sender);
        if (!isSent) {
            return packet.drop(DropReason.TX_ERROR);
        }
        if (!packet.isTrace) {
            target.traffic.add(innerBytes);
        }
        return Disposition.FORWARDED;
    }

    /** Returns the length of the longest client packet that fits the path to a backend. */
    private static int maxBytes(Target target, ForwardingTables tables, long nowNanos) {
        if (target.isLocal()) {
            return Integer.MAX_VALUE;
        }
        int overheadBytes = target.encapsulation == null ? 0 : target.encapsulation.overheadBytes();
        return target.mtu(tables.settings().mtuBytes(), nowNanos) - overheadBytes;
    }

    private static int recursion(PacketContext packet, Target target, boolean isRedirect) {
        if (isRedirect) {
            return Encapsulator.REDIRECTED;
        }
        VirtualService service = packet.service;
        return service != null && service.isFallback(target) ? Encapsulator.FALLBACK : 0;
    }

    private boolean transmitFragments(
            PacketContext packet, Target target, int recursion, int maxBytes, PacketSender sender) {
        int stepBytes = Fragmenter.stepBytes(packet, maxBytes);
        for (int at = Fragmenter.payload(packet); at < packet.end; at += stepBytes) {
            PacketContext fragment = fragmenter.fragment(packet, at, Math.min(packet.end, at + stepBytes));
            if (!transmit(fragment, target, recursion, sender)) {
                return false;
            }
        }
        return true;
    }

    private boolean transmit(PacketContext packet, Target target, int recursion, PacketSender sender) {
        Encapsulator encapsulation = target.encapsulation;
        if (encapsulation == null || target.isLocal()) {
            return transmitDirectly(packet, target, sender);
        }
        if (recursion != 0) {
            packet.dontFragment = true; // a balancer drops outer fragments, so routers must report their MTU instead
        }
        if (!packet.dontFragment && !packet.isTrace) {
            identification = (identification + 1) & 0xffff;
        }
        encapsulation.encapsulate(packet, identification, recursion);
        return sender.send(packet.bytes, packet.start, packet.end);
    }

    /** Marks the packet and sends it. The kernel has lowered the hop limit when it routed the packet to this plane. */
    private static boolean transmitDirectly(PacketContext packet, Target target, PacketSender sender) {
        boolean isV6 = packet.flow.isV6;
        PackedAddress nextHop = target.address;
        if (nextHop.isV6() != isV6) {
            if (!target.isLocal()) {
                return false;
            }
            nextHop = isV6 ? LOOPBACK_V6 : LOOPBACK_V4;
        }
        return transmitMarked(packet, nextHop, sender);
    }

    /** Passes the packet to this host's own protocol stack. */
    Disposition sendToHost(PacketContext packet, PacketSender sender) {
        return transmitMarked(packet, packet.flow.isV6 ? LOOPBACK_V6 : LOOPBACK_V4, sender)
                ? Disposition.FORWARDED
                : packet.drop(DropReason.TX_ERROR);
    }

    private static boolean transmitMarked(PacketContext packet, PackedAddress nextHop, PacketSender sender) {
        boolean isV6 = packet.flow.isV6;
        ByteBuffer bytes = packet.bytes;
        int start = packet.start;
        bytes.putShort(start, (short) (bytes.getShort(start) | (Backend.DIRECT_MARK << (isV6 ? 4 : 0))));
        if (!isV6) {
            if (packet.isFragment && bytes.getShort(start + 4) == 0) {
                bytes.putShort(start + 4, NONZERO_IDENTIFICATION);
            }
            Checksum.updateHeader(bytes, start);
        }
        return sender.sendVia(nextHop, bytes, start, packet.end);
    }
}
