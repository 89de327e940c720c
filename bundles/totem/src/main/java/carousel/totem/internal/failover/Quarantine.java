package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides from all nodes' requests which nodes are quarantined, and relays releases (protocol rules ). A node is
 * quarantined while reachable nodes with a majority of the votes request it, so it is never kept out of a ring that
 * needs its vote.
 */
final class Quarantine {
    private final RingContext context;
    private final PeerMeasurements peers;
    private final FaultLog faults;

    /** The nodes that an administrator of this node has released, and that are still quarantined. */
    private final NodeSet releases = new NodeSet();

    private Map<Integer, QuarantinedNode> quarantined = Map.of();

    Quarantine(RingContext context, PeerMeasurements peers, FaultLog faults) {
        this.context = context;
        this.peers = peers;
        this.faults = faults;
    }

    /** Rebuilds the list of quarantined nodes from this node's requests and its peers' notes, and logs any changes. */
    void update(List<QuarantinedNode> ownRequests) {
        Map<Integer, QuarantinedNode> current = new TreeMap<>(Integer::compareUnsigned);
        Map<Integer, Long> votes = new HashMap<>();
        count(context.nodeId, ownRequests, current, votes);
        NodeSet reachable = peers.select(peers::isReachable);
        for (int i = 0; i < reachable.size(); i++) {
            count(reachable.get(i), peers.note(reachable.get(i)).requests(), current, votes);
        }
        votes.forEach((nodeId, sum) -> {
            // The notes of the other members are out of date for a moment after a node has rejoined.
            boolean hasRejoined = context.members.contains(nodeId) && peers.isMajority(context.members);
            if (!context.votes.isMajority(sum) || hasRejoined) {
                current.remove(nodeId);
            }
        });
        logChanges(current);
        quarantined = current;
    }

    private void count(
            int requester,
            List<QuarantinedNode> requests,
            Map<Integer, QuarantinedNode> current,
            Map<Integer, Long> votes) {
        for (QuarantinedNode request : requests) {
            votes.merge(request.nodeId(), context.votes.of(requester), Long::sum);
            current.merge(request.nodeId(), request, (a, b) -> a.remainingMillis() <= b.remainingMillis() ? a : b);
        }
    }

    private void logChanges(Map<Integer, QuarantinedNode> current) {
        for (int nodeId : quarantined.keySet()) {
            if (!current.containsKey(nodeId)) {
                faults.add(
                        nodeId,
                        Kind.RELEASED,
                        releases.contains(nodeId)
                                ? "left quarantine: an administrator released it"
                                : "left quarantine");
                releases.remove(nodeId);
            }
        }
        for (QuarantinedNode node : current.values()) {
            if (!quarantined.containsKey(node.nodeId())) {
                faults.add(
                        node.nodeId(),
                        Kind.QUARANTINED,
                        "is quarantined: " + cause(node)
                                + (node.reason() == Reason.LOSES_MESSAGES
                                        ? ". It tries to rejoin in "
                                        : ". It rejoins when its links have been healthy for ")
                                + TimeUnit.MILLISECONDS.toSeconds(node.remainingMillis()) + " s");
            }
        }
    }

    private String cause(QuarantinedNode node) {
        if (node.reason() == Reason.FLAPPING) {
            return "it lost contact with the majority repeatedly";
        }
        if (node.reason() == Reason.LOSES_MESSAGES) {
            return "messages to or from it were lost despite retransmissions, although its links pass probes";
        }
        return "its slow, lossy or broken paths delayed the ring"
                + (node.nodeId() == context.nodeId
                        ? ""
                        : " (path from this node: " + peers.describePath(node.nodeId()) + ")");
    }

    boolean contains(int nodeId) {
        return !quarantined.isEmpty() && quarantined.containsKey(nodeId);
    }

    /** Returns the quarantined nodes in ascending order of id. */
    List<QuarantinedNode> list() {
        return List.copyOf(quarantined.values());
    }

    /** Keeps requesting a node's release until it has left quarantine. Returns false if it is not quarantined. */
    boolean release(int nodeId) {
        if (!quarantined.containsKey(nodeId)) {
            return false;
        }
        releases.add(nodeId);
        return true;
    }

    /** Returns the releases of this node's administrator, as many as fit into one {@link RingNote}. */
    List<Integer> releases() {
        return releases.toList().subList(0, Math.min(releases.size(), RingNote.MAX_RELEASES));
    }

    /** Returns the nodes that an administrator of any node is releasing. */
    NodeSet requestedReleases() {
        NodeSet requested = new NodeSet();
        requested.addAll(releases);
        for (int nodeId : peers.select(
                        id -> peers.links().noteAgeNanos(id) < peers.timing().responsiveNanos())
                .toList()) {
            peers.note(nodeId).releases().forEach(requested::add);
        }
        return requested;
    }

    void clear() {
        logChanges(Map.of());
        quarantined = Map.of();
    }
}
