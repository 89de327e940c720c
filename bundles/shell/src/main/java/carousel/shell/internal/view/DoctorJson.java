package carousel.shell.internal.view;

import static java.lang.Integer.toUnsignedLong;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.RingEncryption;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Finding;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverTimes;
import carousel.text.health.ProblemJson;
import carousel.text.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

final class DoctorJson {
    private record Ring(long nodeId, List<Long> members, FailoverStatus.Mode failover) {}

    private record Times(
            FailoverTimes.Guarantee guarantee,
            long failoverMs,
            long deviceWaitMs,
            long overlapMs,
            long toleratedPauseMs) {}

    private record Settings(String failureDetection, boolean earlyRetransmission, boolean encrypted) {}

    private record Results(
            @Nullable String failureDetectionAdvice,
            @Nullable Object quorum,
            List<FindingJson> findings,
            List<ProblemJson> problems,
            List<Report> reports) {}

    private record FindingJson(
            Finding.Kind kind,
            boolean fault,
            long nodeId,
            List<Long> peers,
            @Nullable Integer link,
            String message,
            String advice) {}

    private record Report(long nodeId, long ageMs, long configVersion, int pauses, List<Peer> peers) {}

    private record Peer(
            long nodeId,
            PeerKind software,
            Route route,
            @Nullable Long relay,
            boolean keyMismatch,
            List<Link> links) {}

    private record Link(
            int link, PathState state, int lossPercent, long roundTripUs, int mtuBytes, boolean dropsLargePackets) {}

    private DoctorJson() {}

    static String of(NodeSnapshot snapshot) {
        ParentStatus parent = snapshot.parent();
        QuorumView quorum = QuorumView.of(snapshot);
        FailoverView failover = FailoverView.of(snapshot);
        Diagnosis diagnosis = snapshot.diagnosis();
        FailoverTimes times = diagnosis.failover().times();
        ClusterConfiguration configuration = snapshot.configuration();
        return Json.text(Json.merge(
                new Ring(
                        toUnsignedLong(diagnosis.localNodeId()),
                        unsigned(diagnosis.members()),
                        diagnosis.failover().mode()),
                times.equals(FailoverTimes.UNKNOWN)
                        ? null
                        : new Times(
                                times.guarantee(),
                                times.failoverMillis(),
                                times.deviceWaitMillis(),
                                times.overlapMillis(),
                                failover.toleratedPauseMillis()),
                new Settings(
                        FailureDetection.of(configuration).value(),
                        failover.hasEarlyRetransmission(),
                        parent != null || RingEncryption.isOn(configuration)),
                new Results(
                        failover.advice().orElse(null),
                        quorum == null ? null : quorum.json(),
                        diagnosis.findings().stream().map(DoctorJson::finding).toList(),
                        ProblemJson.of(snapshot.problems()),
                        diagnosis.currentReports().stream()
                                .map(DoctorJson::report)
                                .toList()),
                ParentView.json(parent)));
    }

    private static FindingJson finding(Finding finding) {
        return new FindingJson(
                finding.kind(),
                finding.kind().isFault(),
                toUnsignedLong(finding.nodeId()),
                unsigned(finding.peerNodeIds()),
                finding.linkNumber() == Finding.NO_LINK ? null : finding.linkNumber(),
                finding.message(),
                finding.kind().advice());
    }

    private static Report report(NodeReport report) {
        return new Report(
                toUnsignedLong(report.nodeId()),
                report.ageMillis(),
                report.configVersion(),
                report.pauseCount(),
                report.peers().stream().map(DoctorJson::peer).toList());
    }

    private static Peer peer(PeerReport peer) {
        return new Peer(
                toUnsignedLong(peer.nodeId()),
                peer.kind(),
                peer.route(),
                peer.route() == Route.RELAYED ? toUnsignedLong(peer.relayNodeId()) : null,
                peer.keyMismatch(),
                peer.links().stream().map(DoctorJson::link).toList());
    }

    private static Link link(PathReport link) {
        return new Link(
                link.linkNumber(),
                link.state(),
                link.lossPercent(),
                link.roundTripMicros(),
                link.dataMtuBytes(),
                link.dropsLargePackets());
    }

    private static List<Long> unsigned(List<Integer> nodeIds) {
        return nodeIds.stream().map(Integer::toUnsignedLong).toList();
    }
}
