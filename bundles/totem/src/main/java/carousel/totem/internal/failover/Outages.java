package carousel.totem.internal.failover;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers which candidates fell silent while the ring was stalled. With Corosync's timeouts, an outage can be over by
 * the time that the ring removes the node, so the current silence does not show why the node was removed.
 */
final class Outages {
    private final RingContext context;
    private final PeerMeasurements peers;
    private final Map<Integer, Long> longestSilenceNanos = new HashMap<>();

    /** The non-members that have responded as candidates. The silence of others may date from before they started. */
    private final NodeSet joining = new NodeSet();

    private final NodeSet flapping = new NodeSet();

    Outages(RingContext context, PeerMeasurements peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Samples the silence of the given nodes. */
    void update(NodeSet candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            int nodeId = candidates.get(i);
            if (nodeId == context.nodeId) {
                continue;
            }
            boolean isMember = context.members.contains(nodeId);
            if (!isMember && peers.isResponsive(nodeId)) {
                joining.add(nodeId);
            }
            if ((isMember || joining.contains(nodeId)) && peers.isSilent(nodeId)) {
                longestSilenceNanos.put(nodeId, silenceNanos(nodeId));
                if (peers.penaltyNanos(nodeId) > 0) {
                    flapping.add(nodeId);
                }
            }
        }
    }

    /** Returns the nodes that fell silent while they were joining, and are not in the installed ring. */
    NodeSet failedToJoin() {
        NodeSet failed = new NodeSet();
        for (int i = 0; i < joining.size(); i++) {
            if (longestSilenceNanos.containsKey(joining.get(i)) && !context.members.contains(joining.get(i))) {
                failed.add(joining.get(i));
            }
        }
        return failed;
    }

    /** Returns whether a node is silent now, or was so during the stall. */
    boolean wasSilent(int nodeId) {
        return peers.isSilent(nodeId) || longestSilenceNanos.containsKey(nodeId);
    }

    /** Returns whether a node was silent during the stall, and has responded since. */
    boolean hasEnded(int nodeId) {
        return !peers.isSilent(nodeId) && longestSilenceNanos.containsKey(nodeId);
    }

    /** Returns whether a node's silence continued a series of outages (protocol rule U-14). */
    boolean wasFlapping(int nodeId) {
        return flapping.contains(nodeId);
    }

    /** Returns a node's longest silence during the stall. */
    long silenceNanos(int nodeId) {
        return Math.max(peers.links().unansweredNanos(nodeId), longestSilenceNanos.getOrDefault(nodeId, 0L));
    }

    /** Forgets all outages, because the stall is over. */
    void clear() {
        longestSilenceNanos.clear();
        joining.clear();
        flapping.clear();
    }
}
