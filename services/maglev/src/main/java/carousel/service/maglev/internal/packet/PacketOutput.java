package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import carousel.service.maglev.internal.packet.PacketContext.Disposition;
import carousel.service.maglev.internal.packet.ip.Checksum;
import carousel.service.maglev.internal.packet.ip.Protocol;
import carousel.service.maglev.internal.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.packet.selection.Target;
import carousel.service.maglev.internal.packet.selection.VirtualService;
import java.nio.ByteBuffer;

/**
 * The output stage: encapsulates a packet and sends it to its backend. An oversized packet is fragmented, or the client
 * gets an ICMP error if the packet must not be fragmented.
 */
final class PacketOutput {
    private static final int V6_FRAGMENT_BYTES = 8;
    private static final int FRAGMENT_UNIT_MASK = ~7;
    private static final int MORE_FRAGMENTS = 0x2000;

    private final IcmpResponder responder;
    private final byte[] header = new byte[HeaderParser.V6_BYTES];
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
        Encapsulator encapsulation = target.encapsulation;
        int mtu = target.mtu(tables.settings().mtuBytes(), packet.nowNanos);
        int outerBytes = packet.length() + encapsulation.overheadBytes();
        if (outerBytes > mtu && packet.dontFragment) {
            responder.tooBig(packet, mtu - encapsulation.overheadBytes(), sender);
            return packet.drop(DropReason.PTB_SENT);
        }
        int innerBytes = packet.length();
        if (!packet.dontFragment && !packet.isTrace) {
            identification = (identification + 1) & 0xffff;
        }
        encapsulation.encapsulate(packet, identification, recursion(packet, target, isRedirect));
        boolean fitsMtu = outerBytes <= mtu || packet.isTrace;
        boolean isSent = fitsMtu
                ? sender.send(packet.bytes, packet.start, packet.end)
                : sendFragments(packet, encapsulation.isV6(), mtu, sender);
        if (!isSent) {
            return packet.drop(DropReason.TX_ERROR);
        }
        if (!packet.isTrace) {
            target.traffic.add(innerBytes);
        }
        return Disposition.FORWARDED;
    }

    private static int recursion(PacketContext packet, Target target, boolean isRedirect) {
        if (isRedirect) {
            return Encapsulator.REDIRECTED;
        }
        VirtualService service = packet.service;
        return service != null && service.isFallback(target) ? Encapsulator.FALLBACK : 0;
    }

    /**
     * Fragments the outer packet in place. Each fragment's header overwrites the end of the previous, already sent
     * fragment.
     */
    private boolean sendFragments(PacketContext packet, boolean isV6, int mtu, PacketSender sender) {
        ByteBuffer bytes = packet.bytes;
        int headerBytes = isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES;
        int addedBytes = isV6 ? V6_FRAGMENT_BYTES : 0;
        int payload = packet.start + headerBytes;
        int maxPayloadBytes = (mtu - headerBytes - addedBytes) & FRAGMENT_UNIT_MASK;
        bytes.get(packet.start, header, 0, headerBytes);
        for (int at = payload; at < packet.end; at += maxPayloadBytes) {
            int end = Math.min(packet.end, at + maxPayloadBytes);
            int start = at - headerBytes - addedBytes;
            bytes.put(start, header, 0, headerBytes);
            int offset = at - payload;
            if (isV6) {
                bytes.putShort(start + 4, (short) (end - at + V6_FRAGMENT_BYTES));
                bytes.put(start + 6, (byte) Protocol.FRAGMENT);
                bytes.putInt(at - 8, (header[6] << 24) | offset | (end < packet.end ? 1 : 0));
                bytes.putInt(at - 4, identification);
            } else {
                bytes.putShort(start + 2, (short) (end - start));
                bytes.putShort(start + 6, (short) ((offset >>> 3) | (end < packet.end ? MORE_FRAGMENTS : 0)));
                bytes.putShort(start + 10, (short) 0);
                bytes.putShort(start + 10, Checksum.of(Checksum.add(0, bytes, start, at)));
            }
            if (!sender.send(bytes, start, end)) {
                return false;
            }
        }
        return true;
    }
}
