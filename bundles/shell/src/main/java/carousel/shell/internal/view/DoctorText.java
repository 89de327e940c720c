package carousel.shell.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.RingEncryption;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.totem.FailoverTimes;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.health.ProblemFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats a diagnosis as text: a summary, a connectivity matrix for each link, and the problems. */
final class DoctorText {
    private static final String LEGEND = """
            Each row shows how that node sees its peers. ok: healthy; N%: heartbeat loss; down: no response;
            one-way: receives but cannot send; mtu: drops large packets; key: cannot decrypt; off: disabled;
            via N: relayed through node N; ?: no current report (unreachable, Corosync or an older Carousel).""";

    private record Position(int observerId, int peerId) {}

    private DoctorText() {}

    static String of(NodeSnapshot snapshot) {
        ParentStatus parent = snapshot.parent();
        QuorumView quorum = QuorumView.of(snapshot);
        FailoverView failover = FailoverView.of(snapshot);
        Diagnosis diagnosis = snapshot.diagnosis();
        List<String> lines = new ArrayList<>();
        lines.add(line("Node", snapshot.names().describe(diagnosis.localNodeId())));
        if (parent != null) {
            lines.add(line("Parent", parent.describe()));
        }
        lines.add(line("Members", snapshot.names().list(diagnosis.members())));
        if (quorum != null) {
            lines.add(line("Quorum", quorum.text()));
        }
        if (parent == null && !RingEncryption.isOn(snapshot.configuration())) {
            lines.add(line("Traffic", "unencrypted; " + RingEncryption.REMEDY));
        }
        failover.detection().ifPresent(detection -> lines.add(line("Detection", detection)));
        lines.add(line("Failover", failover.text()));
        failover.choice().ifPresent(choice -> lines.add(line("Choice", choice)));
        failover.advice().ifPresent(advice -> lines.add(line("Advice", advice)));
        if (!diagnosis.failover().times().equals(FailoverTimes.UNKNOWN)) {
            lines.add(line("Guarantee", guarantee(diagnosis.failover().times())));
        }
        SortedMap<Integer, Map<Position, String>> links = cellsByLink(diagnosis);
        links.forEach((number, cells) -> lines.add("\n" + matrix(diagnosis, number, cells)));
        if (!links.isEmpty()) {
            lines.add("\n" + LEGEND);
        }
        lines.add("\n" + ProblemFormat.text(snapshot.problems()));
        return String.join("\n", lines);
    }

    private static String line(String title, String value) {
        return String.format(Locale.ROOT, "%-10s%s", title, Printable.of(value));
    }

    private static String label(Diagnosis diagnosis, int nodeId) {
        return (Integer.toUnsignedString(nodeId) + " " + diagnosis.nodeNames().getOrDefault(nodeId, "")).strip();
    }

    private static String guarantee(FailoverTimes times) {
        return switch (times.guarantee()) {
            case LEASE -> "lease; only one partition is quorate, with the exceptions in docs/operating/guarantees.md";
            case TIMEOUTS -> "timeouts; two partitions can be quorate for up to " + times.overlapMillis() + " ms";
            case NONE -> "none; both sides of a partition stay quorate";
        };
    }

    private static SortedMap<Integer, Map<Position, String>> cellsByLink(Diagnosis diagnosis) {
        SortedMap<Integer, Map<Position, String>> links = new TreeMap<>();
        for (NodeReport report : diagnosis.currentReports()) {
            for (PeerReport peer : report.peers()) {
                for (PathReport link : peer.links()) {
                    links.computeIfAbsent(link.linkNumber(), number -> new HashMap<>())
                            .put(
                                    new Position(report.nodeId(), peer.nodeId()),
                                    cell(peer, link, diagnosis.hasStoppedCleanly(peer.nodeId()))
                                            + (peer.route() == Route.RELAYED
                                                    ? ", via " + Integer.toUnsignedString(peer.relayNodeId())
                                                    : ""));
                }
            }
        }
        return links;
    }

    private static String cell(PeerReport peer, PathReport link, boolean hasStopped) {
        return switch (link.state()) {
            case DISABLED -> "off";
            case SILENT -> peer.keyMismatch() ? "key" : hasStopped ? "stopped" : "down";
            case RECEIVE_ONLY -> "one-way";
            case UP -> {
                if (link.dropsLargePackets()) {
                    yield "mtu";
                }
                yield link.lossPercent() > 0 ? link.lossPercent() + "%" : "ok";
            }
        };
    }

    private static TextTable matrix(Diagnosis diagnosis, int linkNumber, Map<Position, String> cells) {
        List<Integer> ids = Stream.concat(
                        diagnosis.nodeNames().keySet().stream(),
                        cells.keySet().stream().flatMap(cell -> Stream.of(cell.observerId(), cell.peerId())))
                .distinct()
                .sorted(Integer::compareUnsigned)
                .toList();
        TextTable table = new TextTable(
                Stream.concat(Stream.of("LINK " + linkNumber), ids.stream().map(Integer::toUnsignedString))
                        .toArray(String[]::new));
        for (int observer : ids) {
            List<String> row = new ArrayList<>(List.of(label(diagnosis, observer)));
            ids.forEach(
                    peer -> row.add(peer == observer ? "-" : cells.getOrDefault(new Position(observer, peer), "?")));
            table.row(row.toArray());
        }
        return table;
    }
}
