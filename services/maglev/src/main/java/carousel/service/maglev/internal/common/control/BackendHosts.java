package carousel.service.maglev.internal.common.control;

import carousel.api.config.NodeConfiguration;
import carousel.service.maglev.internal.common.reconcile.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Matches backends to nodes. A backend is on a node if the node's balancer has reported the address as its own, or if
 * the nodelist has that address. Reports outlast a node's membership, so that its backends keep draining while it
 * reboots. Use only on the event loop.
 */
final class BackendHosts {
    private final Map<Integer, Set<String>> reported = new HashMap<>();
    private List<NodeConfiguration> nodes = List.of();
    private Set<Integer> standbyNodeIds = Set.of();

    void setReported(Map<Integer, Set<String>> byNodeId) {
        // An address may have moved away from a node that has left.
        Set<String> current = new HashSet<>();
        byNodeId.values().forEach(current::addAll);
        reported.values().forEach(addresses -> addresses.removeAll(current));
        byNodeId.forEach((nodeId, addresses) -> reported.put(nodeId, new HashSet<>(addresses)));
    }

    void setStandby(Set<Integer> nodeIds) {
        standbyNodeIds = nodeIds;
    }

    void setNodes(List<NodeConfiguration> nodelist) {
        nodes = nodelist;
    }

    Placement placement(int localNodeId) {
        Set<String> standby = new HashSet<>();
        standbyNodeIds.forEach(nodeId -> standby.addAll(reported.getOrDefault(nodeId, Set.of())));
        nodes.stream()
                .filter(node -> standbyNodeIds.contains(node.nodeId()))
                .flatMap(node -> node.addresses().values().stream())
                .forEach(address -> standby.add(address.getHostAddress()));
        return new Placement(Set.copyOf(reported.getOrDefault(localNodeId, Set.of())), standby);
    }
}
