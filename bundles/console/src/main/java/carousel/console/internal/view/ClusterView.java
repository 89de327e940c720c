package carousel.console.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.config.AddressText;
import carousel.api.node.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The view sent to a page every second: the cluster as the serving node sees it, with the other nodes' reports.
 *
 * @param settled false while a ring is forming or synchronising
 */
public record ClusterView(
        long epochMillis,
        String cluster,
        int self,
        String ring,
        boolean settled,
        QuorumStatus votes,
        List<ListedNode> nodes,
        HealthSummary health) {
    /**
     * A node of the nodelist.
     *
     * @param ifGone the effect on quorum and the services if the node left; null if it is not a member
     * @param console whether it runs the console bundle
     * @param report null if it has not reported recently
     */
    record ListedNode(
            int id,
            String name,
            List<String> addresses,
            boolean member,
            QuorumStatus.@Nullable Outcome ifGone,
            boolean console,
            @Nullable ConsoleReport report,
            boolean witness) {}

    static ClusterView of(
            long epochMillis,
            NodeSnapshot ring,
            Set<Integer> consoles,
            Map<Integer, ConsoleReport> reports,
            HealthSummary health,
            IntFunction<QuorumStatus.Outcome> ifGone) {
        NodeStatus status = ring.status();
        Set<Integer> witnesses = ring.configuration().witnessIds();
        List<ListedNode> nodes = new ArrayList<>();
        Map<Integer, List<String>> addresses = new HashMap<>();
        ring.configuration()
                .nodes()
                .forEach(node -> addresses.put(
                        node.nodeId(),
                        node.addresses().values().stream().map(AddressText::of).toList()));
        names(status).forEach((id, name) -> {
            List<String> own = addresses.getOrDefault(id, List.of());
            nodes.add(
                    status.ring().members().contains(id)
                            ? new ListedNode(
                                    id,
                                    name,
                                    own,
                                    true,
                                    ifGone.apply(id),
                                    consoles.contains(id),
                                    reports.get(id),
                                    witnesses.contains(id))
                            : new ListedNode(id, name, own, false, null, false, null, witnesses.contains(id)));
        });

        return new ClusterView(
                epochMillis,
                status.clusterName(),
                status.nodeId(),
                status.ring().ring().toString(),
                ring.isSettled(),
                QuorumStatus.of(ring),
                nodes,
                health);
    }

    /** Returns the names of the nodes in the nodelist, and of any unlisted members of a multicast ring. */
    public static SortedMap<Integer, String> names(NodeStatus status) {
        SortedMap<Integer, String> names = new TreeMap<>(status.nodeNames());
        status.ring().members().forEach(id -> names.putIfAbsent(id, "node " + Integer.toUnsignedString(id)));
        return names;
    }
}
