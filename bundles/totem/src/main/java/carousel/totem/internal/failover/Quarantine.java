package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/**
 * Manages this node's own quarantine (protocol rules ). An unstable node keeps itself out of the ring, so the
 * other nodes need not agree on it, and a ring of Corosync daemons is protected too.
 */
final class Quarantine {
    private final RingContext context;
    private final Peers peers;
    private final FaultLog faults;
    private final HoldDown holdDown;

    /** The last time at which the other nodes did not need this node's vote for quorum. */
    private long dispensableAtNanos;

    Quarantine(RingContext context, Peers peers, FaultLog faults) {
        this.context = context;
        this.peers = peers;
        this.faults = faults;
        holdDown = new HoldDown(context, peers);
    }

    HoldDown holdDown() {
        return holdDown;
    }

    boolean isActive() {
        return holdDown.isActive();
    }

    /**
     * Returns whether this node may enter quarantine (protocol rule Q-4).
     *
     * @param ring the nodes with which it has or last had a ring
     */
    boolean isAllowed(NodeSet ring) {
        NodeSet others = peers.select(id -> ring.contains(id) || peers.isReachable(id));
        return peers.isQuarantineEnabled() && !wouldBeNeededAfterAStop(others);
    }

    /**
     * Records that this node lost contact with the majority. Enters quarantine if that has happened repeatedly within a
     * short time (protocol rule Q-1).
     *
     * @param isBackWithLegacyNodes whether the outage is already over and the lost nodes include a legacy node, which
     *     is enough for a brief quarantine (protocol rule Q-9)
     */
    void separated(NodeSet lost, boolean isBackWithLegacyNodes) {
        int failures = holdDown.countFailure();
        NodeSet ring = peers.select(id -> lost.contains(id) || context.members.contains(id));
        if (peers.isMajority(context.members) || !isAllowed(ring)) {
            return;
        }
        if (failures > 1) {
            holdDown.start(Reason.FLAPPING);
            entered("it lost contact with the majority " + failures + " times in quick succession");
        } else if (isBackWithLegacyNodes) {
            holdDown.startBriefly();
            entered("its links have only just recovered, and another outage would stall the ring for a long time");
        }
    }

    /** Enters quarantine because this node's network paths slow down the ring (protocol rule Q-2). */
    void degraded(Reason why, String evidence) {
        holdDown.countFailure();
        holdDown.start(why);
        entered(evidence);
    }

    private void entered(String evidence) {
        dispensableAtNanos = context.loop.nanoTime();
        context.network.confineTo(context.members);
        faults.add(
                context.nodeId,
                Kind.QUARANTINED,
                "is quarantined: " + evidence + ". It rejoins when its links have been healthy for "
                        + holdDown.remainingSeconds() + " s");
    }

    /**
     * Ends an active quarantine when the links have been healthy for long enough (protocol rule Q-3), or when the
     * cluster needs this node for quorum (protocol rule Q-4).
     *
     * @param wasPaused whether this node was not scheduled for a long time since the previous call
     */
    void update(boolean wasPaused) {
        long nowNanos = context.loop.nanoTime();
        if (wasPaused || !peers.isMajorityWithSelf(peers.select(peers::isHealthy))) {
            holdDown.restart();
        }
        NodeSet outside = peers.select(id -> !context.members.contains(id) && peers.isReachable(id));
        if (!mayBeNeededBy(outside)) {
            dispensableAtNanos = nowNanos;
        }
        // Wait before concluding that the others need this node for quorum. After an outage, links recover one by one,
        // and links to Corosync daemons recover last.
        long graceNanos = outside.allMatch(peers::isLegacy)
                ? peers.timing().tokenNanos()
                : peers.timing().graceNanos();
        if (!peers.isQuarantineEnabled()) {
            release("quarantine was disabled");
        } else if (holdDown.remainingSeconds() == 0) {
            release("its links have been healthy for " + FaultLog.seconds(holdDown.durationNanos()));
        } else if (nowNanos - dispensableAtNanos >= graceNanos) {
            release("the reachable nodes need this node's vote for quorum, or would need it if one of them stopped");
        }
    }

    /**
     * Returns whether the other nodes all use Corosync's timing and have no vote to spare. When one of them stops, the
     * rest form their new ring within milliseconds, before this node could offer its vote.
     */
    private boolean wouldBeNeededAfterAStop(NodeSet others) {
        NodeSet available = peers.select(others, id -> !peers.note(id).isQuarantined());
        return available.allMatch(peers::isLegacy)
                && peers.isMajority(available)
                && !available.allMatch(stopped -> peers.isMajority(peers.select(available, id -> id != stopped)));
    }

    private boolean mayBeNeededBy(NodeSet outside) {
        if (outside.isEmpty() || !outside.allMatch(id -> !peers.note(id).hasMajority())) {
            return false;
        }
        NodeSet available = peers.select(outside, id -> !peers.note(id).isQuarantined());
        if (!available.allMatch(peers::isLegacy)) {
            return true; // a Carousel node reports that it has no quorum
        }
        // Corosync daemons do not report whether they are quorate, so calculate it from their votes.
        NodeSet all = peers.select(id -> outside.contains(id) || context.members.contains(id));
        return (!peers.isMajority(available) && peers.isMajorityWithSelf(all)) || wouldBeNeededAfterAStop(outside);
    }

    /**
     * Returns whether the members that a join message proposes form a majority only if quarantined nodes, such as this
     * one, are counted, or would do so if one of them stopped.
     */
    boolean isNeededFor(NodeSet proposed) {
        NodeSet available = peers.select(proposed, id -> !peers.note(id).isQuarantined());
        return (peers.isMajorityWithSelf(proposed) && !peers.isMajority(available))
                || wouldBeNeededAfterAStop(proposed);
    }

    /** Ends the quarantine. Does nothing if there is none. */
    void release(String why) {
        end(false, why);
    }

    void releaseByAdministrator() {
        end(true, "an administrator released it");
    }

    private void end(boolean byAdministrator, String why) {
        if (isActive()) {
            holdDown.end(byAdministrator);
            context.network.confineTo(null);
            faults.add(context.nodeId, Kind.RELEASED, "left quarantine: " + why);
        }
    }
}
