package carousel.shell.internal.cfgtool;

import static java.lang.Integer.toUnsignedLong;

import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.config.ConfigurationProblem;
import carousel.text.json.Json;
import java.util.List;

/** Formats the output of cfgtool as JSON. */
final class CfgtoolJson {
    private record Links(long nodeId, String transport, List<LocalLink> links) {}

    private record LocalLink(int link, String transport, String address, List<Status> nodes) {}

    private record Status(long nodeId, String status) {}

    private record Nodes(long nodeId, String transport, List<Peer> nodes) {}

    private record Peer(long nodeId, boolean reachable, List<Link> links) {}

    private record Link(
            int link,
            String transport,
            String localAddress,
            String remoteAddress,
            boolean enabled,
            boolean connected,
            int mtuBytes) {}

    private record Reload(boolean applied, List<String> problems, List<String> notices, List<String> changes) {}

    private record Addresses(long nodeId, List<String> addresses) {}

    private CfgtoolJson() {}

    /** Formats this node's links, each with the status of every node on it. */
    static String links(List<NodeState> states) {
        List<LocalLink> links = states.stream()
                .filter(NodeState::local)
                .flatMap(node -> node.links().stream())
                .map(link -> new LocalLink(
                        link.linkNumber(), link.transport(), link.localAddress(), statuses(states, link.linkNumber())))
                .toList();
        return Json.text(new Links(toUnsignedLong(Cfgtool.localId(states)), "knet", links));
    }

    private static List<Status> statuses(List<NodeState> states, int link) {
        return states.stream()
                .map(node -> new Status(toUnsignedLong(node.nodeId()), Cfgtool.linkState(node, link)))
                .toList();
    }

    /** Formats the other nodes with their links, including disabled links. */
    static String nodes(List<NodeState> states) {
        List<Peer> nodes = states.stream()
                .filter(node -> !node.local())
                .map(node -> new Peer(
                        toUnsignedLong(node.nodeId()),
                        node.reachable(),
                        node.links().stream().map(CfgtoolJson::link).toList()))
                .toList();
        return Json.text(new Nodes(toUnsignedLong(Cfgtool.localId(states)), "knet", nodes));
    }

    private static Link link(NodeLink link) {
        return new Link(
                link.linkNumber(),
                link.transport(),
                link.localAddress(),
                link.remoteAddress(),
                link.enabled(),
                link.connected(),
                link.mtuBytes());
    }

    static String reload(ReloadResult result) {
        List<String> problems =
                result.problems().stream().map(ConfigurationProblem::toString).toList();
        return Json.text(new Reload(result.isApplied(), problems, result.notices(), result.changes()));
    }

    static String addresses(int nodeId, List<String> addresses) {
        return Json.text(new Addresses(toUnsignedLong(nodeId), addresses));
    }
}
