package carousel.totemudp.internal;

import carousel.api.internal.config.AddressText;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The addresses and options of the sockets.
 *
 * @param local the node's address and port
 * @param group the multicast or broadcast address, or null if each peer gets its own copy
 * @param ttl the time to live of packets to the group
 * @param typeOfService the IPv4 type of service or IPv6 traffic class of all packets
 */
record LinkAddresses(InetSocketAddress local, @Nullable InetSocketAddress group, int ttl, int typeOfService) {
    /** Formats an address for messages and the list of links. */
    static String text(InetSocketAddress address) {
        String host = AddressText.of(address.getAddress());
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
