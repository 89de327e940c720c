package carousel.api.config;

import carousel.api.internal.config.AddressText;
import java.net.InetAddress;
import java.util.SortedMap;

/**
 * One {@code nodelist.node} section of corosync.conf.
 *
 * @param nodeId 1 to 65535
 * @param name the node's name, or its first address if no name is configured
 * @param addresses the node's addresses by link number. A link of another node is missing while its host name has no
 *     address. {@link AddressText#interfaceOf} returns the interface of a link-local address
 * @param hostNames the host names that a running node resolves again while their link is down, by link number
 */
public record NodeConfiguration(
        int nodeId, String name, SortedMap<Integer, InetAddress> addresses, SortedMap<Integer, String> hostNames) {}
