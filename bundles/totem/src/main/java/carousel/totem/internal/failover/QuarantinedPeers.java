package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.failover.LegacyQuarantine.Accusation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Tracks and logs which other nodes are quarantined, and relays release requests (protocol rule Q-6). */
final class QuarantinedPeers {
    private final Peers peers;
    private final FaultLog faults;
    private final NodeSet releases = new NodeSet();
    private Map<Integer, QuarantinedNode> quarantined = Map.of();

    QuarantinedPeers(Peers peers, FaultLog faults) {
        this.peers = peers;
        this.faults = faults;
    }

    /**
     * Rebuilds the list of quarantined nodes and logs any changes. The list consists of the peers that report being
     * quarantined, and of the {@code excluded} nodes, which cannot report this themselves (Corosync nodes, for
     * example).
     */
    void update(List<Accusation> excluded) {
        Map<Integer, QuarantinedNode> current = new TreeMap<>();
        for (int nodeId : peers.select(
                        id -> peers.links().noteAgeNanos(id) < peers.timing().memoryNanos())
                .toList()) {
            RingNote note = peers.note(nodeId);
            Reason reason = note.quarantine();
            if (reason != null) {
                current.put(
                        nodeId,
                        new QuarantinedNode(nodeId, reason, TimeUnit.SECONDS.toMillis(note.remainingSeconds())));
            }
        }
        excluded.forEach(node ->
                current.put(node.nodeId(), new QuarantinedNode(node.nodeId(), node.reason(), node.remainingMillis())));
        for (int nodeId : quarantined.keySet()) {
            if (!current.containsKey(nodeId)) {
                releases.remove(nodeId);
                if (!peers.note(nodeId).isQuarantined()) {
                    faults.add(nodeId, Kind.RELEASED, "left quarantine");
                }
            }
        }
        for (QuarantinedNode node : current.values()) {
            if (!quarantined.containsKey(node.nodeId())) {
                logQuarantine(node);
            }
        }
        quarantined = current;
    }

    private void logQuarantine(QuarantinedNode node) {
        String cause = node.reason() == Reason.SLOW
                ? "its slow, lossy or broken paths delayed the ring (path from this node: "
                        + peers.describePath(node.nodeId()) + ")"
                : "it lost contact with the majority repeatedly, or has only just regained it";
        faults.add(
                node.nodeId(),
                Kind.QUARANTINED,
                "is quarantined: " + cause + ". It rejoins when its links have been healthy for "
                        + TimeUnit.MILLISECONDS.toSeconds(node.remainingMillis()) + " s");
    }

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

    /**
     * Returns the nodes that this node asks to be released from quarantine, as many as fit into one {@link RingNote}.
     * The rest are sent later.
     */
    List<Integer> releases() {
        return releases.toList().subList(0, Math.min(releases.size(), RingNote.MAX_RELEASES));
    }

    /** Returns the nodes that this node or a peer currently asks to be released from quarantine. */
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
}
