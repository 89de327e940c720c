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
     * Records that this node lost contact with the majority. Enters quarantine if that has happened repeatedly within a
     * short time (protocol rule Q-1).
     */
    void separated() {
        int failures = holdDown.countFailure();
        if (failures > 1 && !peers.isMajority(context.members) && peers.isQuarantineEnabled()) {
            enter(Reason.FLAPPING, "it lost contact with the majority " + failures + " times in quick succession");
        }
    }

    /** Enters quarantine because this node's network paths slow down the ring (protocol rule Q-2). */
    void degraded(Reason why, String evidence) {
        holdDown.countFailure();
        enter(why, evidence);
    }

    private void enter(Reason why, String evidence) {
        holdDown.start(why);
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
            release("the reachable nodes need this node's vote for quorum");
        } else if (holdDown.healthyNanos() >= peers.timing().tokenNanos() && wouldBeNeededAfterAStop(outside)) {
            release("its links are healthy, and the other nodes would lose quorum if one of them stopped");
        }
    }

    /**
     * Returns whether the other nodes all use Corosync's timing and have no vote to spare. When one of them stops, the
     * rest form their new ring within milliseconds, before this node could offer its vote.
     */
    private boolean wouldBeNeededAfterAStop(NodeSet outside) {
        NodeSet available = peers.select(outside, id -> !peers.note(id).isQuarantined());
        return available.allMatch(peers::isLegacy)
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
        return !peers.isMajority(available) && peers.isMajorityWithSelf(all);
    }

    /**
     * Returns whether the members that a join message proposes form a majority only if quarantined nodes, such as this
     * one, are counted.
     */
    boolean isNeededFor(NodeSet proposed) {
        return peers.isMajorityWithSelf(proposed)
                && !peers.isMajority(
                        peers.select(proposed, id -> !peers.note(id).isQuarantined()));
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
