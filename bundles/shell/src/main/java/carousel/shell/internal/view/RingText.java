package carousel.shell.internal.view;

import carousel.api.internal.ParentStatus;
import carousel.api.knet.DropReason;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingStatus;
import carousel.text.Json.JsonObject;
import carousel.text.Printable;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the ring's state and the node's connection problems as text or JSON. */
final class RingText {
    private RingText() {}

    /** @param parent null on a ring member */
    static String of(NodeStatus status, @Nullable ParentStatus parent) {
        RingStatus ring = status.ring();
        StringBuilder text = new StringBuilder();
        line(text, "Cluster", status.clusterName().isEmpty() ? "(no name)" : status.clusterName());
        line(text, "Node", status.nodeId() + " " + status.nodeName());
        if (parent != null) {
            line(text, "Parent", parent.describe());
        }
        line(text, "State", ring.state());
        line(text, "Ring", ring.ring());
        line(
                text,
                "Members",
                ring.members().stream().map(id -> member(status, id)).collect(Collectors.joining(", ")));
        line(text, "Synchronised", status.synchronised() ? "yes" : "no");
        line(text, "High delivered", ring.highDelivered());
        line(text, "Messages sent", ring.messagesSent());
        line(text, "Messages delivered", ring.messagesDelivered());
        line(text, "Retransmissions", ring.retransmissions());
        line(text, "Tokens received", ring.tokensReceived());
        line(text, "Token losses", ring.tokenLosses());
        line(text, "Datagrams dropped", datagramsDropped(status));
        long notAuthentic = status.knet().dropped(DropReason.NOT_AUTHENTIC);
        if (notAuthentic > 0) {
            line(text, "Not authenticated", notAuthentic + " (wrong key, cipher or hash; the log names the sender)");
        }
        return text.toString().stripTrailing() + LinksText.problems(status.links());
    }

    static JsonObject json(NodeStatus status) {
        RingStatus ring = status.ring();
        return new JsonObject()
                .with("cluster", status.clusterName())
                .withNode("node_id", status.nodeId())
                .with("node_name", status.nodeName())
                .with("state", ring.state().name().toLowerCase(Locale.ROOT))
                .with("ring_id", ring.ring().toString())
                .with(
                        "members",
                        ring.members().stream()
                                .map(id -> new JsonObject()
                                        .withNode("node_id", id)
                                        .with("name", status.nodeNames().getOrDefault(id, "")))
                                .toList())
                .with("synchronised", status.synchronised())
                .with("high_delivered", ring.highDelivered())
                .with("messages_sent", ring.messagesSent())
                .with("messages_delivered", ring.messagesDelivered())
                .with("retransmissions", ring.retransmissions())
                .with("tokens_received", ring.tokensReceived())
                .with("token_losses", ring.tokenLosses())
                .with("datagrams_dropped", datagramsDropped(status))
                .with("not_authenticated", status.knet().dropped(DropReason.NOT_AUTHENTIC));
    }

    /** Returns the number of packets that the link layer or the ring protocol dropped as invalid. */
    private static long datagramsDropped(NodeStatus status) {
        return status.ring().datagramsDropped()
                + status.knet().dropped(DropReason.NOT_AUTHENTIC)
                + status.knet().dropped(DropReason.MALFORMED);
    }

    /** Returns a node's id, followed by its name if that is known. */
    static String member(NodeStatus status, int nodeId) {
        String name = status.nodeNames().get(nodeId);
        return name == null ? Integer.toUnsignedString(nodeId) : Integer.toUnsignedString(nodeId) + " " + name;
    }

    private static void line(StringBuilder text, String title, Object value) {
        text.append(String.format("%-20s%s%n", title, Printable.of(value.toString())));
    }
}
