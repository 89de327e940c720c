package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Tracks the quarantine of other nodes, and passes an administrator's releases to and from them. */
final class QuarantinedPeers {
    private final RingContext context;
    private final Peers peers;
    private final FaultLog faults;
    private final Map<Integer, QuarantinedNode> quarantined = new TreeMap<>();
    private final NodeSet releases = new NodeSet();

    QuarantinedPeers(RingContext context, Peers peers, FaultLog faults) {
        this.context = context;
        this.peers = peers;
        this.faults = faults;
    }

    /** Reads the peers' notes and logs the changes. */
    void update() {
        NodeSet current = peers.select(id -> peers.note(id).isQuarantined()
                && peers.links().noteAgeNanos(id) < peers.timing().memoryNanos());
        for (int nodeId : List.copyOf(quarantined.keySet())) {
            if (!current.contains(nodeId)) {
                quarantined.remove(nodeId);
                releases.remove(nodeId);
                if (!peers.note(nodeId).isQuarantined()) {
                    faults.add(nodeId, Kind.RELEASED, "left quarantine");
                }
            }
        }
        current.toList().forEach(this::track);
    }

    private void track(int nodeId) {
        RingNote note = peers.note(nodeId);
        Reason reason = note.quarantine();
        if (reason == null) {
            return;
        }
        QuarantinedNode node = new QuarantinedNode(nodeId, reason, TimeUnit.SECONDS.toMillis(note.remainingSeconds()));
        if (quarantined.put(nodeId, node) == null) {
            String cause = reason == Reason.SLOW
                    ? "its slow or lossy links delayed the ring"
                    : "it lost contact with the majority repeatedly";
            faults.add(
                    nodeId,
                    Kind.QUARANTINED,
                    "is quarantined: " + cause + ". It rejoins when its links have been healthy for "
                            + note.remainingSeconds() + " s");
        }
    }

    List<QuarantinedNode> list() {
        return List.copyOf(quarantined.values());
    }

    /** Requests a node's release until it has left quarantine. Returns false if it is not quarantined. */
    boolean release(int nodeId) {
        if (!quarantined.containsKey(nodeId)) {
            return false;
        }
        releases.add(nodeId);
        return true;
    }

    /** Returns the pending releases that fit into a note. The others follow when these have completed. */
    List<Integer> releases() {
        return releases.toList().subList(0, Math.min(releases.size(), RingNote.MAX_RELEASES));
    }

    /** Returns whether another node currently requests the release of this node. */
    boolean isOwnReleaseRequested() {
        return !peers.select(
                        id -> peers.links().noteAgeNanos(id) < peers.timing().responsiveNanos()
                                && peers.note(id).releases().contains(context.nodeId))
                .isEmpty();
    }
}
