package carousel.totemudp.internal;

import carousel.api.config.AddressText;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * What sockets are bound to.
 *
 * @param local the node's address and port
 * @param group where messages for all are sent to, a multicast or the broadcast address; null when each peer gets its own
 * @param ttl how many routers a message to the group may pass
 * @param typeOfService the IPv4 type of service or IPv6 traffic class of all packets
 */
record LinkAddresses(InetSocketAddress local, @Nullable InetSocketAddress group, int ttl, int typeOfService) {
    /** Formats an address for messages and the list of links. */
    static String text(InetSocketAddress address) {
        String host = AddressText.of(address.getAddress());
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
