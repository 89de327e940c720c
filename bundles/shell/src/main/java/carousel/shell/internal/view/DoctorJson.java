package carousel.shell.internal.view;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.FailureDetection;
import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.Finding;
import carousel.api.diagnosis.HealthReport;
import carousel.api.internal.RingEncryption;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.totem.FailoverTimes;
import carousel.text.Json.JsonObject;
import carousel.text.health.ProblemFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

final class DoctorJson {
    private DoctorJson() {}

    static JsonObject of(HealthReport health, @Nullable QuorumView quorum, FailoverView failover, boolean isSatellite) {
        Diagnosis diagnosis = health.diagnosis();
        JsonObject json = new JsonObject()
                .withNode("node_id", diagnosis.localNodeId())
                .with("members", unsigned(diagnosis.members()))
                .with("failover", label(diagnosis.failover().mode()));
        FailoverTimes times = diagnosis.failover().times();
        if (!times.equals(FailoverTimes.UNKNOWN)) {
            json.with("guarantee", label(times.guarantee()))
                    .with("failover_ms", times.failoverMillis())
                    .with("device_wait_ms", times.deviceWaitMillis())
                    .with("overlap_ms", times.overlapMillis())
                    .with("tolerated_pause_ms", failover.toleratedPauseMillis());
        }
        ClusterConfiguration configuration = failover.configuration();
        if (configuration != null) {
            json.with("failure_detection", FailureDetection.of(configuration).value())
                    .with("early_retransmission", failover.hasEarlyRetransmission())
                    .with("encrypted", isSatellite || RingEncryption.isOn(configuration));
        }
        failover.advice().ifPresent(advice -> json.with("failure_detection_advice", advice));
        if (quorum != null) {
            json.with("quorum", quorum.json());
        }
        return json.with(
                        "findings",
                        diagnosis.findings().stream().map(DoctorJson::finding).toList())
                .with("problems", ProblemFormat.json(health.problems()))
                .with(
                        "reports",
                        diagnosis.currentReports().stream()
                                .map(DoctorJson::report)
                                .toList());
    }

    private static JsonObject finding(Finding finding) {
        JsonObject json = new JsonObject()
                .with("kind", finding.kind().label())
                .with("fault", finding.kind().isFault())
                .withNode("node_id", finding.nodeId())
                .with("peers", unsigned(finding.peerNodeIds()));
        if (finding.linkNumber() != Finding.NO_LINK) {
            json.with("link", finding.linkNumber());
        }
        return json.with("message", finding.message())
                .with("advice", finding.kind().advice());
    }

    private static JsonObject report(NodeReport report) {
        return new JsonObject()
                .withNode("node_id", report.nodeId())
                .with("age_ms", report.ageMillis())
                .with("config_version", report.configVersion())
                .with("pauses", report.pauseCount())
                .with("peers", report.peers().stream().map(DoctorJson::peer).toList());
    }

    private static JsonObject peer(PeerReport peer) {
        JsonObject json = new JsonObject()
                .withNode("node_id", peer.nodeId())
                .with("software", label(peer.kind()))
                .with("route", label(peer.route()));
        if (peer.route() == Route.RELAYED) {
            json.withNode("relay", peer.relayNodeId());
        }
        return json.with("key_mismatch", peer.keyMismatch())
                .with("links", peer.links().stream().map(DoctorJson::link).toList());
    }

    private static JsonObject link(PathReport link) {
        return new JsonObject()
                .with("link", link.linkNumber())
                .with("state", label(link.state()))
                .with("loss_percent", link.lossPercent())
                .with("round_trip_us", link.roundTripMicros())
                .with("mtu_bytes", link.dataMtuBytes())
                .with("drops_large_packets", link.dropsLargePackets());
    }

    private static List<Long> unsigned(List<Integer> nodeIds) {
        return nodeIds.stream().map(Integer::toUnsignedLong).toList();
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
