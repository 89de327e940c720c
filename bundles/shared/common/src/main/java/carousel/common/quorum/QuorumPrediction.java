package carousel.common.quorum;

import carousel.api.config.QuorumConfiguration;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether votequorum finds a partition quorate. It assumes that all nodes have been in one ring before, and
 * ignores the options that change the expected votes at run time, such as {@code last_man_standing}. The quorum
 * service's {@code QuorumPredictionTest} compares it with the real count. Immutable.
 *
 * @param members the votes of the partition's nodes by node id, including nodes without a vote
 * @param deviceVotes the votes that a quorum device casts for the partition
 * @param majority the votes required for quorum, unless {@code two_node} applies
 * @param twoNode whether {@code two_node} is in effect
 * @param tieBreaker the node whose half wins an even split, or 0 for none
 */
public record QuorumPrediction(
        Map<Integer, Long> members, long deviceVotes, long expected, long majority, boolean twoNode, int tieBreaker) {
    /**
     * The settings of corosync.conf that determine the votes.
     *
     * @param nodeVotes the votes in the nodelist, by node id
     * @param expectedVotes {@code expected_votes}, or null if it is not set
     * @param deviceVotes the quorum device's votes, or 0 without a device
     */
    public record Rules(
            Map<Integer, Long> nodeVotes,
            @Nullable Long expectedVotes,
            long deviceVotes,
            boolean twoNode,
            boolean autoTieBreaker) {}

    public QuorumPrediction {
        members = Map.copyOf(members);
    }

    /**
     * Predicts the quorum of a ring under a configuration. Members that are not in the nodelist are ignored. The
     * prediction has no tie breaker, because that node depends on the ring's history.
     */
    public static QuorumPrediction of(Rules rules, Collection<Integer> ring, boolean hasDeviceVote) {
        Map<Integer, Long> members = new HashMap<>(rules.nodeVotes());
        members.keySet().retainAll(ring);
        Long explicit = rules.expectedVotes();
        long configured = explicit == null ? sum(rules.nodeVotes()) + rules.deviceVotes() : explicit;
        // The service raises expected votes that are too low, and counts a silent device when it does.
        long expected = Math.max(configured, sum(members) + rules.deviceVotes());
        // It turns two_node off if the option conflicts with a tie breaker or with a registered device.
        boolean twoNode = rules.twoNode() && !rules.autoTieBreaker() && !hasDeviceVote;
        return new QuorumPrediction(
                members, hasDeviceVote ? rules.deviceVotes() : 0, expected, expected / 2 + 1, twoNode, 0);
    }

    /** Returns the votes that are in effect. */
    public static QuorumPrediction of(VotequorumInfo info, List<NodeVotes> nodes, QuorumConfiguration rules) {
        NavigableMap<Integer, Long> members = new TreeMap<>();
        for (NodeVotes node : nodes) {
            if (node.state() == NodeVotes.State.MEMBER) {
                members.put(node.nodeId(), node.votes());
            }
        }
        boolean breaksTies = info.flags().contains(VotequorumInfo.Flag.AUTO_TIE_BREAKER) && !members.isEmpty();
        return new QuorumPrediction(
                members,
                info.node().device().castsVote() ? info.deviceVotes() : 0,
                info.highestExpected(),
                info.quorum(),
                info.flags().contains(VotequorumInfo.Flag.TWO_NODE),
                breaksTies ? tieBreakerAmong(members, rules.tieBreakerNode()) : 0);
    }

    private static int tieBreakerAmong(NavigableMap<Integer, Long> members, QuorumConfiguration.TieBreakerNode rule) {
        return switch (rule.choice()) {
            case LOWEST -> members.firstKey();
            case HIGHEST -> members.lastKey();
            case LIST ->
                rule.nodeIds().stream().filter(members::containsKey).findFirst().orElse(0);
        };
    }

    private static long sum(Map<Integer, Long> votes) {
        return votes.values().stream().mapToLong(Long::longValue).sum();
    }

    public long present() {
        return sum(members) + deviceVotes;
    }

    /** Returns the votes required for quorum. A third member suspends {@code two_node}, even if it has no vote. */
    public long needed() {
        return twoNode && members.size() <= 2 ? 1 : majority;
    }

    /** Returns whether the partition is quorate without the help of the tie breaker. */
    public boolean hasEnoughVotes() {
        return present() >= needed();
    }

    public boolean isQuorate() {
        // Half of a single vote is no tie.
        return hasEnoughVotes() || (members.containsKey(tieBreaker) && expected > 1 && present() == expected / 2);
    }

    /** Returns the prediction for the remaining members after one has failed. */
    public QuorumPrediction without(int nodeId) {
        Map<Integer, Long> remaining = new HashMap<>(members);
        remaining.remove(nodeId);
        return new QuorumPrediction(remaining, deviceVotes, expected, majority, twoNode, tieBreaker);
    }

    /**
     * Returns how many voting members can fail, whichever they are, so that at least one remains and has enough votes.
     */
    public int spareNodes() {
        List<Integer> heaviestFirst = members.entrySet().stream()
                .filter(member -> member.getValue() > 0)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
        QuorumPrediction remaining = this;
        int spare = 0;
        for (; spare < heaviestFirst.size() - 1; spare++) {
            remaining = remaining.without(heaviestFirst.get(spare));
            if (!remaining.hasEnoughVotes()) {
                break;
            }
        }
        return spare;
    }
}
