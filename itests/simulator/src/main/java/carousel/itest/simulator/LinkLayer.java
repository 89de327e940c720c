package carousel.itest.simulator;

import java.util.Set;
import java.util.SortedMap;

/**
 * The settings of a simulation whose nodes run knet below the ring.
 *
 * @param links the number of links between each two nodes; each link is a network of its own
 * @param daemons the nodes that behave like Corosync daemons: Corosync's timing, and none of Carousel's extensions
 * @param olderNodes the nodes that run the Totem and knet bundles of the previous release
 * @param defaultNodes the nodes, except daemons, that have {@link DetectionSetting#DEFAULT} at some point of the run
 * @param votes the votes of every node, by node id
 * @param baseTokenMillis {@code totem.token} as it is written in the file, without the coefficient
 * @param times the eviction times that the nodes use
 * @param quarantineMillis {@code totem.quarantine_time}
 */
public record LinkLayer(
        int links,
        Set<Integer> daemons,
        Set<Integer> olderNodes,
        Set<Integer> defaultNodes,
        SortedMap<Integer, Long> votes,
        long baseTokenMillis,
        EvictionTimes times,
        long quarantineMillis) {
    /** The quarantine of a node that loses messages doubles, up to this factor. */
    private static final int MAX_BACKOFF = 16;

    /** Returns the longest time for which a node with healthy links can stay in quarantine. */
    public long maxHoldDownMillis(boolean hadMessageFilter) {
        return hadMessageFilter ? MAX_BACKOFF * quarantineMillis : quarantineMillis;
    }

    /** Returns an upper bound for any node's lease: the eviction time, a margin for probes and a renewal interval. */
    public long maxLeaseMillis() {
        return times.longestMillis() + Math.max(baseTokenMillis / 20, 120) + Math.max(baseTokenMillis / 5, 200);
    }

    /** Returns whether a node takes part in the lease throughout the run. */
    public boolean hasLease(int nodeId) {
        return !daemons.contains(nodeId) && !defaultNodes.contains(nodeId);
    }

    public boolean isCarousel(int nodeId) {
        return !daemons.contains(nodeId);
    }

    /** Returns whether a node has Corosync's membership rules. */
    public boolean isMixed() {
        return !daemons.isEmpty() || !defaultNodes.isEmpty();
    }

    /** Returns the same cluster with daemons in place of all nodes. */
    public LinkLayer withOnlyDaemons() {
        return new LinkLayer(
                links, votes.keySet(), Set.of(), Set.of(), votes, baseTokenMillis, times, quarantineMillis);
    }

    /** Returns the sum of all votes. */
    public long totalVotes() {
        return votes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns whether these nodes have more than half of the votes. */
    public boolean isMajority(Iterable<Integer> nodeIds) {
        long sum = 0;
        for (int nodeId : nodeIds) {
            sum += votes.getOrDefault(nodeId, 0L);
        }
        return sum > totalVotes() / 2;
    }
}
