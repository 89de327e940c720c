package carousel.totem.internal.failover;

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
 * Quarantines daemons and older nodes, which cannot hold themselves back. The other members ignore their datagrams.
 * To such a node this is an ordinary network failure, so it is evicted and loses quorum on Corosync's schedule.
 */
final class LegacyQuarantine {
    /** The loss below which this node trusts its own paths enough to blame another node. */
    private static final int MAX_OWN_LOSS_PERCENT = 15;

    private final class Suspect {
        final HoldDown holdDown = new HoldDown(context, peers);
        long badNanos;
        long reachableAtNanos;
    }

    private final RingContext context;
    private final Peers peers;
    private final Map<Integer, Suspect> suspects = new TreeMap<>();

    /** The nodes that any member accuses, as far as they can be excluded. */
    private Map<Integer, Accusation> excluded = Map.of();

    /**
     * One member's verdict on a legacy node.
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

    /** Counts an eviction, and accuses the node if it is not the first. */
    void evicted(int nodeId) {
        Suspect suspect = suspect(nodeId);
        if (!suspect.holdDown.isActive() && !isExcluded(nodeId) && suspect.holdDown.countFailure() > 1) {
            accuse(suspect, Reason.FLAPPING);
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
     * Judges the legacy nodes and combines the members' verdicts.
     *
     * @param elapsedNanos the time since the previous call, or 0 if this node was paused
     * @param hasMajority whether this node's ring is quorate
     */
    void update(long elapsedNanos, boolean hasMajority) {
        List<Integer> legacy = peers.select(peers::isLegacy).toList();
        suspects.keySet().retainAll(legacy);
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
        // A node outside the majority follows its verdicts, so that it does not bring an excluded node along.
        NodeSet accusers =
                peers.select(id -> peers.isReachable(id) && peers.note(id).hasMajority());
        Map<Integer, Accusation> accused = new TreeMap<>();
        accusers.toList()
                .forEach(id -> peers.note(id).accusations().forEach(other -> accused.put(other.nodeId(), other)));
        accusations().forEach(own -> accused.put(own.nodeId(), own));
        accused.keySet().retainAll(legacy);
        // Any other legacy node would keep inviting the excluded ones back.
        boolean isEnforceable = peers.isMajorityWithSelf(hasMajority ? witnesses : accusers)
                && legacy.stream()
                        .filter(id -> context.members.contains(id) || peers.isReachable(id))
                        .allMatch(accused::containsKey);
        excluded = isEnforceable ? accused : Map.of();
    }

    /**
     * Returns the nodes that may receive the ring's datagrams, or null for all. An excluded member gets none. If it
     * received some joins and missed others, it could stay quorate for another consensus timeout.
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

    /** A node that is silent for all members is not bad: it may be paused, and otherwise the timeouts evict it. */
    private boolean isBad(int nodeId) {
        return peers.isSlow(nodeId) || (!peers.isResponsive(nodeId) && isReachedByAMember(nodeId));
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
        // A node that stays unreachable for everyone is down, and probing it would never end.
        boolean isDown =
                nowNanos - suspect.reachableAtNanos > peers.timing().memoryNanos() && !isReachedByAMember(nodeId);
        if (suspect.holdDown.remainingSeconds() == 0 || isDown) {
            suspect.holdDown.end(false);
        }
    }

    private boolean isReachedByAMember(int nodeId) {
        return !peers.select(context.members, id -> !peers.isLegacy(id) && peers.isResponsive(id))
                .allMatch(id -> peers.links().reportedUnansweredNanos(id, nodeId)
                        > peers.timing().lateNanos());
    }

    /** Returns this node's own verdicts. */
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

    /** Returns whether a verdict is pending or in force, so that the paths must be probed. */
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

    /** Withdraws this node's verdict at an administrator's request. */
    void release(int nodeId) {
        Suspect suspect = suspects.get(nodeId);
        if (suspect != null) {
            suspect.holdDown.end(true);
            suspect.badNanos = 0;
        }
    }

    /** Withdraws all verdicts. */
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
