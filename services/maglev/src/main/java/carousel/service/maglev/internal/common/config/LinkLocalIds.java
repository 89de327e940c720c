package carousel.service.maglev.internal.common.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * Tells apart the uses of one address in {@code fe80::/64} on several interfaces. The nodes' tables and messages identify
 * a floating address by an IP address. Such a use therefore gets an id in which a digest of its interfaces replaces the
 * prefix. The id is a multicast address, so it equals no configured address. It never appears in a frame.
 */
public final class LinkLocalIds {
    private static final long LINK_LOCAL_PREFIX = 0xfe80L << 48;
    private static final long MULTICAST_BITS = 0xffL << 56;
    private static final int IPV6_BYTES = 16;

    private LinkLocalIds() {}

    /** Returns whether an address means something else on each interface. */
    public static boolean isPerInterface(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == IPV6_BYTES && ByteBuffer.wrap(bytes).getLong() == LINK_LOCAL_PREFIX;
    }

    static InetAddress idOf(InetAddress address, List<String> interfaces) {
        byte[] names = String.join(" ", interfaces).getBytes(StandardCharsets.UTF_8);
        return withPrefix(
                address, MULTICAST_BITS | UUID.nameUUIDFromBytes(names).getMostSignificantBits());
    }

    /** Returns an id for a section that has no address. */
    static InetAddress standIn(String section) {
        return idOf(InetAddress.ofLiteral("::"), List.of(section));
    }

    /** Returns the address that has this {@link FloatingSettings.Address#id}. */
    public static InetAddress addressOf(InetAddress id) {
        return id.isMulticastAddress() ? withPrefix(id, LINK_LOCAL_PREFIX) : id;
    }

    private static InetAddress withPrefix(InetAddress address, long prefix) {
        try {
            return InetAddress.getByAddress(
                    ByteBuffer.wrap(address.getAddress()).putLong(prefix).array());
        } catch (UnknownHostException e) {
            throw new AssertionError("The length has not changed.", e);
        }
    }
}
