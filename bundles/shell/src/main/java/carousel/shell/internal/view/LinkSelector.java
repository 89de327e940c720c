package carousel.shell.internal.view;

import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects links by command argument: {@code 2} or {@code node2} for all links to a node, and {@code 2/0} or {@code
 * node2/0} for one link.
 */
public final class LinkSelector {
    private LinkSelector() {}

    /**
     * Returns the links that match any argument, in the node's order. Returns all links if there are no arguments.
     *
     * @throws CommandFailure if an argument matches no link
     */
    static List<LinkStatus> of(NodeStatus status, List<String> selectors) throws CommandFailure {
        for (String selector : selectors) {
            if (status.links().stream().noneMatch(link -> names(status, link).contains(selector))) {
                throw new CommandFailure("There is no link or node " + Printable.of(selector)
                        + ". Specify a node (2 or node2) or a link (2/0 or node2/0).");
            }
        }
        return status.links().stream()
                .filter(link ->
                        selectors.isEmpty() || names(status, link).stream().anyMatch(selectors::contains))
                .toList();
    }

    /** Returns every argument that selects one of the node's links. */
    public static List<String> allSelectors(NodeStatus status) {
        return status.links().stream()
                .flatMap(link -> names(status, link).stream())
                .distinct()
                .toList();
    }

    /** Returns the display name of the node at the other end of a link. */
    static String nodeName(NodeStatus status, LinkStatus link) {
        return status.nodeNames().getOrDefault(link.hostId(), link.hostName());
    }

    private static List<String> names(NodeStatus status, LinkStatus link) {
        List<String> names = new ArrayList<>();
        for (String node : List.of(Integer.toUnsignedString(link.hostId()), nodeName(status, link))) {
            if (!node.isEmpty()) {
                names.add(node);
                names.add(node + "/" + link.linkNumber());
            }
        }
        return names;
    }
}
