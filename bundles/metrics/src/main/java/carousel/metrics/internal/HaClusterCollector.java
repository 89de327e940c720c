package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.config.AddressText;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Exports the Corosync metrics of ClusterLabs' {@code ha_cluster_exporter} under the same names, so that existing
 * dashboards and alerts keep working.
 */
final class HaClusterCollector {
    private static final Metric QUORATE =
            Metric.gauge("ha_cluster_corosync_quorate", "Whether or not the cluster is quorate");
    private static final Metric VOTES =
            Metric.gauge("ha_cluster_corosync_quorum_votes", "Cluster quorum votes; one line per type", "type");
    private static final Metric MEMBER_VOTES = Metric.gauge(
            "ha_cluster_corosync_member_votes",
            "Votes that each member contributes to the quorum",
            "node_id",
            "node",
            "local");
    private static final Metric RINGS = Metric.gauge(
            "ha_cluster_corosync_rings",
            "The status of each Corosync ring; 1 means healthy, 0 means faulty",
            "ring_id",
            "node_id",
            "number",
            "address");
    private static final Metric RING_ERRORS =
            Metric.gauge("ha_cluster_corosync_ring_errors", "The number of faulty corosync rings");

    static final List<Metric> METRICS = List.of(QUORATE, VOTES, MEMBER_VOTES, RINGS, RING_ERRORS);

    private static final Pattern NODE_KEY = Pattern.compile("nodelist\\.node\\.(\\d+)\\.(nodeid|name)");

    private HaClusterCollector() {}

    /** @param cmap has the nodelist of the ring, even on a satellite */
    static MetricSnapshots collect(NodeSnapshot node, Cmap cmap) {
        MetricSnapshots.Builder snapshots = MetricSnapshots.builder();
        QuorumState quorum = node.quorum();
        VotequorumInfo info = node.votes();
        if (quorum != null) {
            snapshots.metricSnapshot(QUORATE.newGauge()
                    .dataPoint(point(Labels.EMPTY, quorum.quorate() ? 1 : 0))
                    .build());
        }
        if (info != null) {
            snapshots.metricSnapshot(votes(info));
            if (!node.nodeVotes().isEmpty()) {
                snapshots.metricSnapshot(members(node.nodeVotes(), info, names(cmap)));
            }
            if (quorum != null) {
                addRings(snapshots, node, quorum.ring().toString());
            }
        }
        return snapshots.build();
    }

    private static GaugeSnapshot votes(VotequorumInfo info) {
        return VOTES.newGauge()
                .dataPoint(point(VOTES.labels("expected_votes"), info.node().expectedVotes()))
                .dataPoint(point(VOTES.labels("highest_expected"), info.highestExpected()))
                .dataPoint(point(VOTES.labels("total_votes"), info.totalVotes()))
                .dataPoint(point(VOTES.labels("quorum"), info.quorum()))
                .build();
    }

    private static GaugeSnapshot members(List<NodeVotes> nodes, VotequorumInfo info, Map<String, String> names) {
        int localId = info.node().nodeId();

        GaugeSnapshot.Builder members = MEMBER_VOTES.newGauge();
        for (NodeVotes node : nodes) {
            if (node.state() == NodeVotes.State.MEMBER) {
                String id = Integer.toUnsignedString(node.nodeId());
                members.dataPoint(point(
                        MEMBER_VOTES.labels(id, names.getOrDefault(id, id), String.valueOf(node.nodeId() == localId)),
                        node.votes()));
            }
        }
        NodeVotes.DeviceFlags device = info.node().device();
        if (device.registered()) {
            members.dataPoint(point(
                    MEMBER_VOTES.labels("0", info.deviceName(), "false"), device.castsVote() ? info.deviceVotes() : 0));
        }
        return members.build();
    }

    private static Map<String, String> names(Cmap cmap) {
        SortedMap<String, CmapValue> nodelist =
                MonitoringQueries.await(cmap.entries(CmapMap.ICMAP, "nodelist."), "nodelist");
        if (nodelist == null) {
            return Map.of();
        }
        Map<String, String> ids = new HashMap<>();
        Map<String, String> names = new HashMap<>();
        nodelist.forEach((key, value) -> {
            Matcher matcher = NODE_KEY.matcher(key);
            if (matcher.matches()) {
                (matcher.group(2).equals("name") ? names : ids).put(matcher.group(1), value.toString());
            }
        });
        Map<String, String> namesById = new HashMap<>();
        ids.forEach((position, id) -> namesById.put(id, names.getOrDefault(position, id)));
        return Map.copyOf(namesById);
    }

    /** Returns the links that fail to reach a peer that another link reaches. Unreachable peers are ignored. */
    private static Set<Integer> faultyLinks(NodeStatus status) {
        Set<Integer> reachable = status.links().stream()
                .filter(link -> link.connected() && link.hostId() != status.nodeId())
                .map(LinkStatus::hostId)
                .collect(Collectors.toSet());
        return status.links().stream()
                .filter(link -> !link.connected() && reachable.contains(link.hostId()))
                .map(LinkStatus::linkNumber)
                .collect(Collectors.toSet());
    }

    /** Adds the link metrics. {@code ha_cluster_exporter} calls links "rings". */
    private static void addRings(MetricSnapshots.Builder snapshots, NodeSnapshot node, String ringId) {
        String local = Integer.toUnsignedString(node.status().nodeId());
        Set<Integer> faulty = faultyLinks(node.status());
        GaugeSnapshot.Builder rings = RINGS.newGauge();
        node.configuration()
                .local()
                .addresses()
                .forEach((number, address) -> rings.dataPoint(point(
                        RINGS.labels(ringId, local, number.toString(), AddressText.of(address)),
                        faulty.contains(number) ? 0 : 1)));
        snapshots.metricSnapshot(rings.build());
        snapshots.metricSnapshot(RING_ERRORS
                .newGauge()
                .dataPoint(point(Labels.EMPTY, faulty.size()))
                .build());
    }
}
