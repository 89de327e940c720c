package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Quarantines legacy nodes (Corosync daemons and nodes with Corosync's timing), which cannot quarantine themselves
 * (protocol rule Q-7). The other members ignore their datagrams. A legacy node sees an ordinary network failure, and
 * loses quorum after Corosync's usual timeouts.
 */
final class LegacyQuarantine {
    /** This node blames a legacy node only if its own paths to a majority lose less than this share of the probes. */
    private static final int MAX_OWN_LOSS_PERCENT = 15;

    private final class Suspect {
        final HoldDown holdDown = new HoldDown(context, peers);
        long badNanos;
        long reachableAtNanos;
    }

    private final RingContext context;
    private final Peers peers;
    private final Map<Integer, Suspect> suspects = new TreeMap<>();

    /** The legacy nodes that are being ignored, by id. Empty if the members' accusations cannot be enforced. */
    private Map<Integer, Accusation> excluded = Map.of();

    /**
     * One member's request to quarantine a legacy node.
     *
     * @param remainingSeconds how much longer the path to the node must stay healthy
     */
    record Accusation(int nodeId, Reason reason, int remainingSeconds) {
        long remainingMillis() {
            return TimeUnit.SECONDS.toMillis(remainingSeconds);
        }
    }

    LegacyQuarantine(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /**
     * Counts an eviction of a legacy node, and requests its quarantine if it was also evicted recently.
     *
     * @param isBack whether the node already responds again, which is enough for a brief quarantine (protocol rule Q-9)
     */
    void evicted(int nodeId, boolean isBack) {
        if (!peers.isQuarantineEnabled()) {
            return;
        }
        Suspect suspect = suspect(nodeId);
        if (suspect.holdDown.isActive() || isExcluded(nodeId)) {
            return;
        }
        if (suspect.holdDown.countFailure() > 1) {
            accuse(suspect, Reason.FLAPPING);
        } else if (isBack) {
            suspect.holdDown.startBriefly();
            suspect.reachableAtNanos = context.loop.nanoTime();
        }
    }

    private Suspect suspect(int nodeId) {
        return suspects.computeIfAbsent(nodeId, id -> new Suspect());
    }

    private void accuse(Suspect suspect, Reason reason) {
        suspect.holdDown.start(reason);
        suspect.badNanos = 0;
        suspect.reachableAtNanos = context.loop.nanoTime();
    }

    /**
     * Checks the paths to the legacy nodes, and combines all members' accusations into the set of excluded nodes.
     *
     * @param elapsedNanos the time since the previous call, or 0 if this node was paused
     * @param hasMajority whether this node's ring is quorate
     */
    void update(long elapsedNanos, boolean hasMajority) {
        List<Integer> legacy = peers.select(peers::isLegacy).toList();
        suspects.keySet().retainAll(legacy);
        if (legacy.isEmpty()) {
            excluded = Map.of();
            return;
        }
        NodeSet witnesses = peers.select(context.members, id -> !peers.isLegacy(id) && peers.isResponsive(id));
        if (peers.isQuarantineEnabled() && hasMajority) {
            boolean mayAccuse = peers.isMajorityWithSelf(peers.select(
                    witnesses, id -> peers.isHealthy(id) && peers.links().lossPercent(id) < MAX_OWN_LOSS_PERCENT));
            for (int nodeId : legacy) {
                judge(suspect(nodeId), mayAccuse && context.members.contains(nodeId) && isBad(nodeId), elapsedNanos);
            }
            suspects.forEach(this::releaseIfHealthy);
        } else {
            clear();
        }
        // Adopt the quarantine requests (accusations) of all nodes in the majority, even if this node is outside it.
        // Otherwise this node could bring a quarantined node back into the ring.
        NodeSet accusers =
                peers.select(id -> peers.isReachable(id) && peers.note(id).hasMajority());
        Map<Integer, Accusation> accused = new TreeMap<>();
        accusers.toList()
                .forEach(id -> peers.note(id).accusations().forEach(other -> accused.put(other.nodeId(), other)));
        accusations().forEach(own -> accused.put(own.nodeId(), own));
        accused.keySet().retainAll(legacy);
        // Quarantine works only if it covers all reachable legacy nodes. A legacy node that stayed in the ring would
        // keep bringing the quarantined ones back.
        boolean isEnforceable = peers.isMajorityWithSelf(hasMajority ? witnesses : accusers)
                && legacy.stream()
                        .filter(id -> context.members.contains(id) || peers.isReachable(id))
                        .allMatch(accused::containsKey);
        excluded = isEnforceable ? accused : Map.of();
    }

    /**
     * Returns the nodes that may receive the ring's datagrams, or null for all nodes. A quarantined member gets no
     * datagrams at all, because receiving only some join messages could keep it quorate for another consensus timeout.
     */
    @Nullable
    NodeSet recipients() {
        if (context.members.allMatch(id -> !isExcluded(id))) {
            return null;
        }
        NodeSet recipients = peers.select(id -> !isExcluded(id));
        recipients.add(context.nodeId);
        return recipients;
    }

    /**
     * Returns whether the path to a node is slow, or silent although another member reaches it. A node that is silent
     * for all members may just be paused, and is left to the token timeout.
     */
    private boolean isBad(int nodeId) {
        boolean isBroken = !peers.isResponsive(nodeId)
                && isReachedByAMember(nodeId, peers.timing().responsiveNanos());
        return (peers.isSlow(nodeId) || isBroken) && !peers.hadPlannedOutage(nodeId);
    }

    private void judge(Suspect suspect, boolean isBad, long elapsedNanos) {
        if (suspect.holdDown.isActive() || suspect.holdDown.isOverridden()) {
            return;
        }
        suspect.badNanos = Math.max(0, suspect.badNanos + (isBad ? elapsedNanos : -elapsedNanos));
        if (suspect.badNanos
                >= Math.max(peers.timing().tokenNanos() / 2, 3 * peers.timing().slowNanos())) {
            suspect.holdDown.countFailure();
            accuse(suspect, Reason.SLOW);
        }
    }

    private void releaseIfHealthy(int nodeId, Suspect suspect) {
        if (!suspect.holdDown.isActive()) {
            return;
        }
        long nowNanos = context.loop.nanoTime();
        if (peers.isReachable(nodeId)) {
            suspect.reachableAtNanos = nowNanos;
        }
        if (!peers.isHealthy(nodeId)) {
            suspect.holdDown.restart();
        }
        // A node that no member has reached for a long time is down. End its quarantine, or it would be probed forever.
        long memoryNanos = peers.timing().memoryNanos();
        boolean isDown = nowNanos - suspect.reachableAtNanos > memoryNanos && !isReachedByAMember(nodeId, memoryNanos);
        if (suspect.holdDown.remainingSeconds() == 0 || isDown) {
            suspect.holdDown.end(false);
        }
    }

    /**
     * Returns whether a member was heard from within {@code maxAgeNanos} and last reported the node as responding. The
     * entry about the node may be older than that, because a member reports a silence as soon as it begins.
     */
    private boolean isReachedByAMember(int nodeId, long maxAgeNanos) {
        Connectivity links = peers.links();
        return !peers.select(
                        context.members,
                        id -> !peers.isLegacy(id)
                                && peers.isResponsive(id)
                                && links.noteAgeNanos(id) < maxAgeNanos
                                && links.reportAgeNanos(id, nodeId) != Long.MAX_VALUE
                                && links.reportedUnansweredNanos(id, nodeId)
                                        <= peers.timing().lateNanos())
                .isEmpty();
    }

    /** Returns whether a legacy member is silent, so that {@link #isBad} needs fresh reports from the other members. */
    boolean wantsNotes() {
        return !peers.select(
                        context.members,
                        id -> peers.isLegacy(id)
                                && !isExcluded(id)
                                && peers.links().unansweredNanos(id)
                                        > peers.timing().lateNanos())
                .isEmpty();
    }

    /** Returns the legacy nodes that this node wants quarantined. */
    List<Accusation> accusations() {
        List<Accusation> accusations = new ArrayList<>();
        suspects.forEach((nodeId, suspect) -> {
            Reason reason = suspect.holdDown.reason();
            if (reason != null && accusations.size() < RingNote.MAX_ACCUSATIONS) {
                accusations.add(new Accusation(nodeId, reason, suspect.holdDown.remainingSeconds()));
            }
        });
        return accusations;
    }

    /** Returns whether a legacy node is under suspicion or quarantined, so that the paths must be probed. */
    boolean isBusy() {
        return !excluded.isEmpty()
                || suspects.values().stream().anyMatch(suspect -> suspect.badNanos > 0 || suspect.holdDown.isActive());
    }

    boolean isExcluded(int nodeId) {
        return !excluded.isEmpty() && excluded.containsKey(nodeId);
    }

    List<Accusation> excluded() {
        return List.copyOf(excluded.values());
    }

    /** Withdraws this node's accusation of a legacy node at an administrator's request. */
    void release(int nodeId) {
        Suspect suspect = suspects.get(nodeId);
        if (suspect != null) {
            suspect.holdDown.end(true);
            suspect.badNanos = 0;
        }
    }

    /** Makes this node stop quarantining any legacy node. Other nodes may continue to quarantine them. */
    void clear() {
        excluded = Map.of();
        for (Suspect suspect : suspects.values()) {
            suspect.badNanos = 0;
            if (suspect.holdDown.isActive()) {
                suspect.holdDown.end(false);
            }
        }
    }
}
