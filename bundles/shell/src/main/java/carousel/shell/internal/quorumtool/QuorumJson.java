package carousel.shell.internal.quorumtool;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.text.json.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a quorum report to values for {@link Json}. */
final class QuorumJson {
    private record State(Instant time, String provider, long nodeId, String ringId, boolean quorate) {}

    private record Votes(
            long expectedVotes,
            long highestExpected,
            long totalVotes,
            long quorum,
            List<VotequorumInfo.Flag> flags,
            @Nullable Device device) {}

    private record Device(String name, long votes) {}

    private record Member(
            long nodeId,
            List<String> names,
            boolean local,
            @Nullable Long votes) {}

    private record DeviceFlags(
            boolean deviceRegistered, boolean deviceAlive, boolean deviceCastsVote, boolean deviceMasterWins) {}

    private QuorumJson() {}

    static Object status(QuorumReport report) {
        State state = new State(
                report.time().toInstant().truncatedTo(ChronoUnit.SECONDS),
                report.provider(),
                Integer.toUnsignedLong(report.nodeId()),
                report.state().ring().toString(),
                report.state().quorate());
        VotequorumInfo info = report.votes();
        Votes votes = info == null
                ? null
                : new Votes(
                        info.node().expectedVotes(),
                        info.highestExpected(),
                        info.totalVotes(),
                        info.quorum(),
                        info.flags().stream().sorted().toList(),
                        report.hasDevice() ? new Device(info.deviceName(), info.deviceVotes()) : null);
        return Json.merge(state, votes, members(report));
    }

    static Object members(QuorumReport report) {
        return Map.of(
                "members",
                report.nodes().stream().map(node -> member(report, node)).toList());
    }

    private static Object member(QuorumReport report, QuorumReport.Node node) {
        NodeVotes votes = node.votes();
        Member member = new Member(
                Integer.toUnsignedLong(node.nodeId()),
                node.names(),
                node.nodeId() == report.nodeId(),
                votes == null ? null : votes.votes());
        if (votes == null || !report.hasDevice()) {
            return member;
        }
        NodeVotes.DeviceFlags device = votes.device();
        return Json.merge(
                member, new DeviceFlags(device.registered(), device.alive(), device.castsVote(), device.masterWins()));
    }
}
