package carousel.api.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.node.NodeStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Names nodes in messages and tables. An administrator knows a node by its name, whereas its id follows the order of
 * joins and can change at a reinstallation. Immutable; no method blocks.
 *
 * <p>A name keeps its case, even at the beginning of a sentence.
 *
 * @param byId the names of the configured nodes. A node that is absent or has an empty name is named by its id
 */
public record NodeNames(Map<Integer, String> byId) {
    /** Names every node by its id, for use before the configuration is known. */
    public static final NodeNames NONE = new NodeNames(Map.of());

    /** Copies the map. */
    public NodeNames {
        byId = Map.copyOf(byId);
    }

    /** Returns the names in a node's status. */
    public static NodeNames of(NodeStatus status) {
        return new NodeNames(status.nodeNames());
    }

    /** Returns the names in a configuration's nodelist. */
    public static NodeNames of(ClusterConfiguration configuration) {
        Map<Integer, String> names = new HashMap<>();
        configuration.nodes().forEach(node -> names.put(node.nodeId(), node.name()));
        return new NodeNames(names);
    }

    /** Returns the short form for tables and commands: "db3", or "node 2" if the node has no name. */
    public String name(int nodeId) {
        String name = byId.getOrDefault(nodeId, "");
        return name.isEmpty() ? "node " + Integer.toUnsignedString(nodeId) : name;
    }

    /** Returns the form for sentences: "db3 (id 2)", or "node 2" if the node has no name. */
    public String describe(int nodeId) {
        return byId.getOrDefault(nodeId, "").isEmpty()
                ? name(nodeId)
                : name(nodeId) + " (id " + Integer.toUnsignedString(nodeId) + ")";
    }

    /** Returns the short forms of several nodes, in the order of their ids: "db1, db3". */
    public String list(Collection<Integer> nodeIds) {
        return nodeIds.stream().sorted(Integer::compareUnsigned).map(this::name).collect(Collectors.joining(", "));
    }
}
