package carousel.engine.internal.health;

import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Explains why fewer votes are present than expected. It omits the votes of configured nodes outside the ring, because
 * the diagnosis has a finding for each of those.
 *
 * @param members the members of this node's ring
 */
record ExpectedVotes(QuorumConfiguration configuration, List<Integer> members) {
    boolean areCounted() {
        return configuration.provider() == QuorumConfiguration.Provider.VOTEQUORUM;
    }

    /** Returns the problem of this node's quorum device, if its votes are missing. */
    Optional<Problem> deviceProblem(VotequorumInfo info) {
        if (missingDeviceVotes(info) == 0) {
            return Optional.empty();
        }
        NodeVotes.DeviceFlags device = info.node().device();
        String state =
                !device.registered() ? "is not registered" : !device.alive() ? "does not respond" : "does not vote";
        return Optional.of(new Problem(
                WARNING,
                "quorum_device",
                "",
                "The quorum device " + state + ", so its votes are missing.",
                device.registered() && device.alive()
                        ? "Check that corosync-qnetd runs and is reachable. \"corosync-qdevice-tool -s\" shows the connection."
                        : "Start corosync-qdevice there. If it is running, read its log."));
    }

    /** Returns a problem for the missing votes that belong neither to the device nor to a node outside the ring. */
    Optional<Problem> otherProblem(VotequorumInfo info) {
        long ofAbsentNodes = configuration.nodeVotes().entrySet().stream()
                .filter(node -> !members.contains(node.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
        if (info.totalVotes() + ofAbsentNodes + missingDeviceVotes(info) >= info.highestExpected()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                WARNING,
                "votes_missing",
                "",
                "Only " + info.totalVotes() + " of the " + info.highestExpected() + " expected votes are present.",
                "Start the missing nodes. If there are none, correct quorum.expected_votes."
                        + " \"carousel quorumtool\" shows the votes."));
    }

    private long missingDeviceVotes(VotequorumInfo info) {
        QuorumConfiguration.Device device = configuration.device();
        if (info.node().device().castsVote()) {
            return 0;
        } else if (info.deviceVotes() > 0 || device == null) {
            return info.deviceVotes(); // This is 0 unless a member has registered the device.
        }
        Long votes = device.votes();
        return votes != null ? votes : Math.max(0, configuration.nodeVotes().size() - 1);
    }
}
