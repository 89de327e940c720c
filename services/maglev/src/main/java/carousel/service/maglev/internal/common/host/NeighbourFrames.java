package carousel.service.maglev.internal.common.host;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Builds and parses the Ethernet frames of ARP (RFC 826 and 5227) and IPv6 neighbour discovery (RFC 4861). A MAC
 * address is held in the low 48 bits of a {@code long}.
 */
final class NeighbourFrames {
    static final int ETHER_TYPE_ARP = 0x0806;
    static final int ETHER_TYPE_IPV6 = 0x86dd;
    static final int ICMP_V6 = 58;
    static final int SOLICITATION = 135;
    static final int ADVERTISEMENT = 136;

    // Offsets in a frame.
    static final int NEXT_HEADER = 20;
    static final int ICMP = 54;
    private static final int SOURCE_MAC = 6;
    private static final int ETHER_TYPE = 12;
    private static final int ARP_FORMAT = 14;
    private static final int ARP_OPERATION = 20;
    private static final int ARP_SENDER_MAC = 22;
    private static final int ARP_SENDER = 28;
    private static final int ARP_TARGET_MAC = 32;
    private static final int ARP_TARGET = 38;
    private static final int PAYLOAD_LENGTH = 18;
    private static final int HOP_LIMIT = 21;
    private static final int IPV6_SOURCE = 22;
    private static final int ICMP_CHECKSUM = ICMP + 2;
    private static final int ICMP_TARGET = ICMP + 8;

    private static final int V4_BYTES = 4;
    private static final int V6_BYTES = 16;
    private static final int ARP_FRAME_BYTES = 42;
    private static final int ICMP_BYTES = 24;
    private static final int OPTION_BYTES = 8;

    /** Ethernet, IPv4, and the lengths of their addresses. */
    private static final long ARP_FOR_IPV4 = 0x0001_0800_0604L;

    private static final int ARP_REQUEST = 1;
    private static final int ARP_REPLY = 2;
    private static final long BROADCAST = 0xffff_ffff_ffffL;
    private static final long MULTICAST_V6 = 0x3333_0000_0000L;

    /** Proves that no router has forwarded the packet. */
    private static final int MAX_HOP_LIMIT = 255;

    /** The flags "router" and "override". A balancer forwards packets, so its kernel also sets the first. */
    private static final int UNSOLICITED = 0xa000_0000;

    private static final int SOLICITED = UNSOLICITED | 0x4000_0000;
    private static final int SOURCE_MAC_OPTION = 1;
    private static final int TARGET_MAC_OPTION = 2;

    /** The start of a nonce option (RFC 3971) of 16 bytes that ends with a tag: its type, its length and "carousel". */
    private static final byte[] TAG_OPTION = {14, 2, 'c', 'a', 'r', 'o', 'u', 's', 'e', 'l'};

    private static final int TAG_BYTES = 6;
    private static final byte[] ALL_NODES = {-1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    /**
     * A received frame.
     *
     * @param claimed the address that the sender states to have; the unspecified address in a probe
     * @param wanted the address for which the sender requests a response, if any
     */
    record Frame(long senderMac, InetAddress claimed, Optional<InetAddress> wanted) {}

    private NeighbourFrames() {}

    /** Parses a frame. Returns nothing if it is malformed or of another kind. */
    static Optional<Frame> parse(byte[] bytes, int length) {
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        if (length < ARP_FRAME_BYTES) {
            return Optional.empty();
        }
        return switch (frame.getChar(ETHER_TYPE)) {
            case ETHER_TYPE_ARP -> parseArp(frame);
            case ETHER_TYPE_IPV6 -> parseIcmp(frame, length);
            default -> Optional.empty();
        };
    }

    private static Optional<Frame> parseArp(ByteBuffer frame) {
        int operation = frame.getChar(ARP_OPERATION);
        if (mac(frame, ARP_FORMAT) != ARP_FOR_IPV4 || (operation != ARP_REQUEST && operation != ARP_REPLY)) {
            return Optional.empty();
        }
        InetAddress sender = address(frame, ARP_SENDER, V4_BYTES);
        // A request for the sender's own address is an announcement.
        Optional<InetAddress> wanted = Optional.of(address(frame, ARP_TARGET, V4_BYTES))
                .filter(target -> operation == ARP_REQUEST && !target.equals(sender));
        return Optional.of(new Frame(mac(frame, ARP_SENDER_MAC), sender, wanted));
    }

    private static Optional<Frame> parseIcmp(ByteBuffer frame, int length) {
        int icmpBytes = frame.getChar(PAYLOAD_LENGTH);
        if (icmpBytes < ICMP_BYTES
                || ICMP + icmpBytes > length
                || frame.get(NEXT_HEADER) != ICMP_V6
                || frame.get(HOP_LIMIT) != (byte) MAX_HOP_LIMIT
                || frame.get(ICMP + 1) != 0
                || checksum(frame, icmpBytes) != 0) {
            return Optional.empty();
        }
        long sender = mac(frame, SOURCE_MAC);
        InetAddress target = address(frame, ICMP_TARGET, V6_BYTES);
        return switch (Byte.toUnsignedInt(frame.get(ICMP))) {
            case SOLICITATION ->
                Optional.of(new Frame(sender, address(frame, IPV6_SOURCE, V6_BYTES), Optional.of(target)));
            case ADVERTISEMENT -> Optional.of(new Frame(sender, target, Optional.empty()));
            default -> Optional.empty();
        };
    }

    /** Returns the response that maps an address to {@code mac}. */
    static byte[] response(long mac, InetAddress address, Frame request) {
        byte[] own = address.getAddress();
        byte[] peer = request.claimed().getAddress();
        if (address instanceof Inet4Address) {
            return arp(request.senderMac(), mac, ARP_REPLY, own, peer);
        }
        return request.claimed().isAnyLocalAddress()
                ? announcement(mac, address)
                : icmp(request.senderMac(), mac, own, peer, ADVERTISEMENT, SOLICITED, own);
    }

    /** Returns the frame that makes all neighbours map an address to {@code mac}. */
    static byte[] announcement(long mac, InetAddress address) {
        byte[] own = address.getAddress();
        return address instanceof Inet4Address
                ? arp(BROADCAST, mac, ARP_REQUEST, own, own)
                : icmp(multicastMac(ALL_NODES), mac, own, ALL_NODES, ADVERTISEMENT, UNSOLICITED, own);
    }

    /**
     * Returns a request to which every host that has the address responds.
     *
     * @param source this host's own address on the link, or the unspecified address
     */
    static byte[] probe(long mac, InetAddress address, InetAddress source) {
        if (address instanceof Inet4Address) {
            return arp(BROADCAST, mac, ARP_REQUEST, new byte[V4_BYTES], address.getAddress());
        }
        byte[] group = solicitedNodeGroup(address);
        return icmp(multicastMac(group), mac, source.getAddress(), group, SOLICITATION, 0, address.getAddress());
    }

    /** Adds a tag to a {@link #probe}, as the target MAC address of ARP or as the last option of a solicitation. */
    static byte[] withTag(byte[] probe, ProbeTag tag) {
        if (ByteBuffer.wrap(probe).getChar(ETHER_TYPE) == ETHER_TYPE_ARP) {
            return put48(ByteBuffer.wrap(probe.clone()).position(ARP_TARGET_MAC), tag.encode())
                    .array();
        }
        ByteBuffer frame = ByteBuffer.allocate(probe.length + TAG_OPTION.length + TAG_BYTES);
        put48(frame.put(probe).put(TAG_OPTION), tag.encode());
        int icmpBytes = frame.capacity() - ICMP;
        frame.putShort(PAYLOAD_LENGTH, (short) icmpBytes).putShort(ICMP_CHECKSUM, (short) 0);
        return frame.putShort(ICMP_CHECKSUM, (short) checksum(frame, icmpBytes)).array();
    }

    /** Returns the tag of a request that {@link #parse} has accepted, if it is a node's probe. */
    static Optional<ProbeTag> tag(byte[] request) {
        ByteBuffer frame = ByteBuffer.wrap(request);
        if (frame.getChar(ETHER_TYPE) == ETHER_TYPE_ARP) {
            return frame.getInt(ARP_SENDER) == 0 ? ProbeTag.decode(mac(frame, ARP_TARGET_MAC)) : Optional.empty();
        }
        int end = ICMP + frame.getChar(PAYLOAD_LENGTH);
        int option = end - TAG_BYTES - TAG_OPTION.length;
        return option >= ICMP + ICMP_BYTES
                        && Arrays.equals(request, option, end - TAG_BYTES, TAG_OPTION, 0, TAG_OPTION.length)
                ? ProbeTag.decode(frame.getLong(end - Long.BYTES) & BROADCAST)
                : Optional.empty();
    }

    /**
     * Returns an ordinary request for a neighbour's MAC address. Some routers ignore a {@link #probe}.
     *
     * @param knownMac where to send the request, so that it disturbs no other host; empty to send it to all
     */
    static byte[] request(long mac, InetAddress address, InetAddress source, OptionalLong knownMac) {
        byte[] target = address.getAddress();
        if (address instanceof Inet4Address) {
            return arp(knownMac.orElse(BROADCAST), mac, ARP_REQUEST, source.getAddress(), target);
        }
        return knownMac.isEmpty() || source.isAnyLocalAddress()
                ? probe(mac, address, source)
                : icmp(knownMac.getAsLong(), mac, source.getAddress(), target, SOLICITATION, 0, target);
    }

    /** Returns the multicast group to which requests for an IPv6 address are sent. */
    static byte[] solicitedNodeGroup(InetAddress address) {
        byte[] group = {-1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, -1, 0, 0, 0};
        System.arraycopy(address.getAddress(), 13, group, 13, 3);
        return group;
    }

    private static long multicastMac(byte[] group) {
        return MULTICAST_V6 | Integer.toUnsignedLong(ByteBuffer.wrap(group).getInt(12));
    }

    private static byte[] arp(long toMac, long mac, int operation, byte[] sender, byte[] target) {
        byte[] bytes = new byte[ARP_FRAME_BYTES];
        ByteBuffer frame = ethernet(bytes, toMac, mac, ETHER_TYPE_ARP);
        put48(frame, ARP_FOR_IPV4).putShort((short) operation);
        put48(frame, mac).put(sender);
        put48(frame, operation == ARP_REPLY ? toMac : 0).put(target);
        return bytes;
    }

    private static byte[] icmp(long toMac, long mac, byte[] from, byte[] to, int type, int flags, byte[] target) {
        // A packet from the unspecified address must not have the option.
        boolean hasOption = !Arrays.equals(from, new byte[V6_BYTES]);
        int icmpBytes = ICMP_BYTES + (hasOption ? OPTION_BYTES : 0);
        byte[] bytes = new byte[ICMP + icmpBytes];
        ByteBuffer frame = ethernet(bytes, toMac, mac, ETHER_TYPE_IPV6);
        frame.putInt(6 << 28).putShort((short) icmpBytes).put((byte) ICMP_V6).put((byte) MAX_HOP_LIMIT);
        frame.put(from).put(to).putInt(type << 24).putInt(flags).put(target);
        if (hasOption) {
            frame.put((byte) (type == SOLICITATION ? SOURCE_MAC_OPTION : TARGET_MAC_OPTION));
            put48(frame.put((byte) 1), mac);
        }
        frame.putShort(ICMP_CHECKSUM, (short) checksum(frame, icmpBytes));
        return bytes;
    }

    /** Returns the checksum of an ICMPv6 message and its pseudo-header. It is 0 if the message's own is correct. */
    private static int checksum(ByteBuffer frame, int icmpBytes) {
        long sum = (long) icmpBytes + ICMP_V6;
        for (int at = IPV6_SOURCE; at < ICMP + icmpBytes; at++) {
            sum += (long) Byte.toUnsignedInt(frame.get(at)) << (at % 2 == 0 ? Byte.SIZE : 0);
        }
        while (sum > 0xffff) {
            sum = (sum & 0xffff) + (sum >>> Short.SIZE);
        }
        return (int) ~sum & 0xffff;
    }

    private static ByteBuffer ethernet(byte[] bytes, long toMac, long fromMac, int type) {
        return put48(put48(ByteBuffer.wrap(bytes), toMac), fromMac).putShort((short) type);
    }

    private static ByteBuffer put48(ByteBuffer frame, long value) {
        return frame.putShort((short) (value >>> Integer.SIZE)).putInt((int) value);
    }

    private static long mac(ByteBuffer frame, int offset) {
        return frame.getLong(offset) >>> Short.SIZE;
    }

    private static InetAddress address(ByteBuffer frame, int offset, int length) {
        byte[] bytes = new byte[length];
        frame.get(offset, bytes);
        try {
            // InetAddress.getByAddress would turn an IPv4-mapped address into an IPv4 address.
            return length == V4_BYTES ? InetAddress.getByAddress(bytes) : Inet6Address.getByAddress(null, bytes, -1);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("An IP address cannot have " + length + " bytes.", e);
        }
    }
}
