package carousel.shell.internal.cfgtool;

import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.config.ConfigurationProblem;
import carousel.text.Json.JsonObject;
import java.util.List;

/** Formats the output of cfgtool as JSON. */
final class CfgtoolJson {
    private CfgtoolJson() {}

    private static JsonObject header(List<NodeState> states) {
        return new JsonObject().withNode("node_id", Cfgtool.localId(states)).with("transport", "knet");
    }

    /** Returns this node's links, each with the status of every node on it. */
    static JsonObject links(List<NodeState> states) {
        List<JsonObject> links = states.stream()
                .filter(NodeState::local)
                .flatMap(node -> node.links().stream())
                .map(localLink -> new JsonObject()
                        .with("link", localLink.linkNumber())
                        .with("transport", localLink.transport())
                        .with("address", localLink.localAddress())
                        .with(
                                "nodes",
                                states.stream()
                                        .map(node -> new JsonObject()
                                                .withNode("node_id", node.nodeId())
                                                .with("status", Cfgtool.linkState(node, localLink.linkNumber())))
                                        .toList()))
                .toList();
        return header(states).with("links", links);
    }

    /** Returns the other nodes with their links, including disabled links. */
    static JsonObject nodes(List<NodeState> states) {
        List<JsonObject> nodes = states.stream()
                .filter(node -> !node.local())
                .map(node -> new JsonObject()
                        .withNode("node_id", node.nodeId())
                        .with("reachable", node.reachable())
                        .with(
                                "links",
                                node.links().stream().map(CfgtoolJson::link).toList()))
                .toList();
        return header(states).with("nodes", nodes);
    }

    private static JsonObject link(NodeLink link) {
        return new JsonObject()
                .with("link", link.linkNumber())
                .with("transport", link.transport())
                .with("local_address", link.localAddress())
                .with("remote_address", link.remoteAddress())
                .with("enabled", link.enabled())
                .with("connected", link.connected())
                .with("mtu_bytes", link.mtuBytes());
    }

    static JsonObject reload(ReloadResult result) {
        return new JsonObject()
                .with("applied", result.isApplied())
                .with(
                        "problems",
                        result.problems().stream()
                                .map(ConfigurationProblem::toString)
                                .toList())
                .with("notices", result.notices())
                .with("changes", result.changes());
    }
}
