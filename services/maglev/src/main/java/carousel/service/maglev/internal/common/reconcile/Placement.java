package carousel.service.maglev.internal.common.reconcile;

import java.util.Set;

/**
 * Which backends share a host with a node. Addresses are as {@code InetAddress.getHostAddress} formats them.
 *
 * @param own the backends on this node's host
 * @param standby the backends on the hosts of nodes in standby
 */
public record Placement(Set<String> own, Set<String> standby) {
    public static final Placement NONE = new Placement(Set.of(), Set.of());
}
