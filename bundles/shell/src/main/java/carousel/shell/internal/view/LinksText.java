package carousel.shell.internal.view;

import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.node.NodeStatus;
import carousel.text.Colour;
import carousel.text.TextTable;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a node's links as a table or as JSON. */
final class LinksText {
    record LinkJson(
            long nodeId,
            String name,
            int link,
            String transport,
            String localAddress,
            String remoteAddress,
            boolean enabled,
            boolean connected,
            boolean active,
            int priority,
            long latencyUs,
            int mtuBytes,
            long txPackets,
            long txBytes,
            long rxPackets,
            long rxBytes,
            long upCount,
            long downCount,
            String problem) {}

    private LinksText() {}

    static TextTable of(NodeStatus status, List<LinkStatus> links) {
        TextTable table = new TextTable(
                "HOST",
                "NAME",
                "LINK",
                "TRANSPORT",
                "LOCAL",
                "REMOTE",
                "STATE",
                "ACTIVE",
                "PRIORITY",
                "LATENCY_US",
                "MTU",
                "TX_PACKETS",
                "TX_BYTES",
                "RX_PACKETS",
                "RX_BYTES",
                "UP",
                "DOWN");
        for (LinkStatus link : links) {
            TrafficStatistics data = link.statistics().data();
            table.row(
                    Integer.toUnsignedString(link.hostId()),
                    LinkSelector.nodeName(status, link),
                    link.linkNumber(),
                    link.transport(),
                    orDash(link.localAddress()),
                    orDash(link.remoteAddress()),
                    state(link),
                    link.active() ? "yes" : "no",
                    link.priority(),
                    link.latencyMicros(),
                    link.dataMtuBytes(),
                    data.txPackets(),
                    data.txBytes(),
                    data.rxPackets(),
                    data.rxBytes(),
                    link.statistics().upCount(),
                    link.statistics().downCount());
        }
        return table;
    }

    /**
     * Returns the reasons why links could not use their transport, one per line. Duplicates are removed, because a
     * node's links share its local address.
     */
    static String problems(List<LinkStatus> links) {
        return links.stream()
                .map(LinkStatus::problem)
                .filter(problem -> !problem.isEmpty())
                .distinct()
                .map(problem -> "\n" + problem)
                .collect(Collectors.joining());
    }

    static List<LinkJson> json(NodeStatus status, List<LinkStatus> links) {
        return links.stream().map(link -> json(status, link)).toList();
    }

    private static LinkJson json(NodeStatus status, LinkStatus link) {
        TrafficStatistics data = link.statistics().data();
        return new LinkJson(
                Integer.toUnsignedLong(link.hostId()),
                LinkSelector.nodeName(status, link),
                link.linkNumber(),
                link.transport(),
                link.localAddress(),
                link.remoteAddress(),
                link.enabled(),
                link.connected(),
                link.active(),
                link.priority(),
                link.latencyMicros(),
                link.dataMtuBytes(),
                data.txPackets(),
                data.txBytes(),
                data.rxPackets(),
                data.rxBytes(),
                link.statistics().upCount(),
                link.statistics().downCount(),
                link.problem());
    }

    /** Returns the link's state, coloured by whether it is connected. */
    static Colour.Cell state(LinkStatus link) {
        if (!link.enabled()) {
            return Colour.goodOrBad(false, "no transport");
        }
        return Colour.goodOrBad(link.connected(), link.connected() ? "connected" : "disconnected");
    }

    private static String orDash(String address) {
        return address.isEmpty() ? "-" : address;
    }
}
