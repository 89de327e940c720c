package carousel.api.config;

import java.net.InetAddress;
import java.util.SortedMap;

/**
 * One {@code nodelist.node} section of corosync.conf.
 *
 * @param nodeId 1 to 65535
 * @param name the node's name, or its first address if no name is configured
 * @param addresses the node's addresses by link number. {@link AddressText#interfaceOf} returns the interface of a
 *     link-local address
 */
public record NodeConfiguration(int nodeId, String name, SortedMap<Integer, InetAddress> addresses) {}
