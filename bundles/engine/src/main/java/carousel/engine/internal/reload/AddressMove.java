package carousel.engine.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.ReloadPlan.LinkChange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans the change of one node's address on one link. */
final class AddressMove {
    private AddressMove() {}

    /**
     * Returns the plan that gives a node an address, and takes that address from any other node. All old links are
     * removed first, because a transport identifies a link by its peer's address.
     */
    static ReloadPlan plan(ClusterConfiguration running, int nodeId, int link, InetAddress address) {
        int localId = running.local().nodeId();
        List<NodeConfiguration> nodes = new ArrayList<>();
        List<LinkChange> changes = new ArrayList<>();
        List<LinkChange> additions = new ArrayList<>();
        for (NodeConfiguration node : running.nodes()) {
            SortedMap<Integer, InetAddress> addresses = new TreeMap<>(node.addresses());
            if (node.nodeId() == nodeId) {
                addresses.put(link, address);
            } else {
                addresses.remove(link, address);
            }
            nodes.add(new NodeConfiguration(
                    node.nodeId(), node.name(), Collections.unmodifiableSortedMap(addresses), node.hostNames()));
            if (nodeId == localId || !Objects.equals(node.addresses().get(link), addresses.get(link))) {
                if (node.addresses().containsKey(link)) {
                    changes.add(new LinkChange(LinkChange.Kind.REMOVED, node.nodeId(), link));
                }
                if (addresses.containsKey(link)) {
                    additions.add(new LinkChange(LinkChange.Kind.ADDED, node.nodeId(), link));
                }
            }
        }
        changes.addAll(additions);
        return new ReloadPlan(
                running,
                running.withNodes(List.copyOf(nodes)),
                Collections.emptySortedMap(),
                List.of(),
                List.of(),
                List.of(),
                List.copyOf(changes),
                Collections.emptySortedSet());
    }
}
