package carousel.shell.internal.view;

import carousel.api.internal.ParentStatus;
import carousel.api.knet.DropReason;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.text.Printable;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the ring's state and the node's connection problems as text or JSON. */
final class RingText {
    record RingJson(
            String cluster,
            long nodeId,
            String nodeName,
            RingState state,
            String ringId,
            List<Member> members,
            boolean synchronised,
            long highDelivered,
            long messagesSent,
            long messagesDelivered,
            long retransmissions,
            long tokensReceived,
            long tokenLosses,
            long datagramsDropped,
            long notAuthenticated) {}

    record Member(long nodeId, String name) {}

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

    static RingJson json(NodeStatus status) {
        RingStatus ring = status.ring();
        List<Member> members = ring.members().stream()
                .map(id -> new Member(
                        Integer.toUnsignedLong(id), status.nodeNames().getOrDefault(id, "")))
                .toList();
        return new RingJson(
                status.clusterName(),
                Integer.toUnsignedLong(status.nodeId()),
                status.nodeName(),
                ring.state(),
                ring.ring().toString(),
                members,
                status.synchronised(),
                ring.highDelivered(),
                ring.messagesSent(),
                ring.messagesDelivered(),
                ring.retransmissions(),
                ring.tokensReceived(),
                ring.tokenLosses(),
                datagramsDropped(status),
                status.knet().dropped(DropReason.NOT_AUTHENTIC));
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
