package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings of a revision that decide which partitions are quorate. It ignores {@code two_node}, whose quorums do
 * not overlap even without a change.
 *
 * @param byNode the votes of the nodes that have any
 * @param device the settings that identify the quorum device and its choice of a partition
 * @param needed the fewest votes with which a partition can be quorate
 * @param tieBreaker {@code auto_tie_breaker_node}, or an empty string if no half of the votes is quorate
 */
record VoteWeights(
        Map<Integer, Long> byNode, long deviceVotes, List<Optional<String>> device, long needed, String tieBreaker) {
    static VoteWeights of(Revision revision) {
        ConfigText text = revision.text();
        Map<Integer, Long> byNode = new HashMap<>();
        ListedNode.all(text).stream()
                .filter(node -> node.votes() > 0)
                .forEach(node -> byNode.put(node.id(), node.votes()));
        ConfiguredVotes all = ConfiguredVotes.of(text, new NodeRuntime.Ring(byNode.keySet(), true));
        boolean breaksTies =
                ConfigText.number(text.value("quorum", "auto_tie_breaker"), 0) != 0 && all.expected() % 2 == 0;
        return new VoteWeights(
                byNode,
                ConfiguredVotes.of(text, new NodeRuntime.Ring(Set.of(), true)).present(),
                Stream.of("host", "port", "algorithm", "tie_breaker")
                        .map(key -> text.value("quorum.device.net", key))
                        .toList(),
                breaksTies ? all.expected() / 2 : all.needed(),
                breaksTies ? text.value("quorum", "auto_tie_breaker_node").orElse("lowest") : "");
    }

    long votesOf(int nodeId) {
        return byNode.getOrDefault(nodeId, 0L);
    }

    long total() {
        return deviceVotes + byNode.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns whether these nodes are too few for one partition with this quorum and another with the other one. Each
     * node casts the votes of its own file in whichever partition it is, so it counts with the higher of its two values.
     */
    boolean overlaps(VoteWeights other, Collection<Integer> nodeIds) {
        // Two different devices can vote for different partitions.
        long available = device.equals(other.device)
                ? Math.max(deviceVotes, other.deviceVotes)
                : deviceVotes + other.deviceVotes;
        for (int id : nodeIds) {
            available += Math.max(votesOf(id), other.votesOf(id));
        }
        return equals(other) || needed + other.needed > available;
    }
}
