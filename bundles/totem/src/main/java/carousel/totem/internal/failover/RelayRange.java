package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/**
 * Detects a node that some members reach, but that this node could reach only through two relays (protocol rule U-13).
 * A packet passes at most one relay, so no ring with both nodes can work.
 */
public final class RelayRange {
    private final RingContext context;
    private final PeerMeasurements peers;
    private final DetectionMode mode;

    RelayRange(RingContext context, PeerMeasurements peers, DetectionMode mode) {
        this.context = context;
        this.peers = peers;
        this.mode = mode;
    }

    /**
     * Returns whether a join message evicts this node from its ring, and this node's own paths confirm the reason. It then
     * leaves, because the members that still reach it would otherwise have to wait for a whole promise (U-13, U-14).
     */
    public boolean isEvictedBy(int sender, long ringSequence, NodeSet failed) {
        return failed.contains(context.nodeId)
                && !failed.contains(sender)
                && mode.isFast()
                && ringSequence == context.ringId.sequence()
                && context.members.contains(sender)
                && peers.isResponsive(sender)
                && peers.isMajority(peers.select(context.members, id -> !failed.contains(id)))
                && (peers.flappingNanos(sender) > 0 || lacksDirectMajority());
    }

    private boolean lacksDirectMajority() {
        return !peers.select(context.members, peers::isSilent).isEmpty()
                && !peers.isMajorityWithSelf(reachedDirectly(peers.select(context.members, peers::isResponsive)));
    }

    /**
     * Returns whether this node has direct paths to a majority, of which some relay their packets to the suspect, and the
     * others confirm its silence. The suspect cannot conclude the same, because two majorities share a possible relay.
     *
     * @param observers the responsive peers
     * @param confirming those of them that report the suspect as silent
     */
    boolean isBeyondRange(int suspect, NodeSet observers, NodeSet confirming) {
        Connectivity links = peers.links();
        NodeSet direct = reachedDirectly(observers);
        NodeSet reaching = new NodeSet();
        reaching.setToDifference(direct, confirming);
        for (int i = 0; i < reaching.size(); i++) {
            if (links.reportedUnansweredNanos(reaching.get(i), suspect)
                    >= peers.timing().responsiveNanos()) {
                return false;
            }
        }
        return !reaching.isEmpty()
                && peers.isMajorityWithSelf(direct)
                && usingRelayTo(suspect).containsAll(reaching);
    }

    /** This method uses no lambda, because linking it would delay the first eviction. */
    private NodeSet reachedDirectly(NodeSet nodes) {
        NodeSet direct = new NodeSet();
        for (int i = 0; i < nodes.size(); i++) {
            if (peers.links().route(nodes.get(i)) == Route.DIRECT) {
                direct.add(nodes.get(i));
            }
        }
        return direct;
    }

    private NodeSet usingRelayTo(int nodeId) {
        NodeSet relaying = new NodeSet();
        for (NodeReport report : peers.links().view().reports()) {
            for (PeerReport peer : report.peers()) {
                if (peer.nodeId() == nodeId && peer.route() == Route.RELAYED) {
                    relaying.add(report.nodeId());
                }
            }
        }
        return relaying;
    }
}
