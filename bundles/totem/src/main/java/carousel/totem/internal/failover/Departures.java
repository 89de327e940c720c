package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/** Logs why a new ring has lost members, and counts the failure against the side that was cut off. */
record Departures(
        RingContext context,
        Peers peers,
        FaultLog faults,
        FailureDetector detector,
        Outages outages,
        Readmission readmission,
        Quarantine quarantine,
        LegacyQuarantine legacyQuarantine) {

    /**
     * Records the members of the previous ring that left without a leave message, and the nodes that fell silent while
     * they were joining. Both have stalled the ring.
     *
     * @return whether this node was separated from a majority that is still running
     */
    boolean record(NodeSet lostMembers) {
        NodeSet lost = outages.failedToJoin();
        lost.addAll(lostMembers);
        NodeSet absent = peers.select(lost, id -> !context.members.contains(id));
        NodeSet silent = peers.select(absent, outages::wasSilent);
        if (!peers.isMajority(lost)) {
            for (int i = 0; i < silent.size(); i++) {
                evicted(silent.get(i), lostMembers.contains(silent.get(i)));
            }
            return false;
        }
        if (quarantine.isActive() || lost.allMatch(this::hasExited)) {
            return false;
        }
        absent.toList().forEach(readmission::separated);
        boolean isPlanned = !peers.isMajority(peers.select(lost, id -> !peers.hadPlannedOutage(id)));
        faults.add(
                context.nodeId,
                Kind.ISOLATED,
                "was separated from " + FaultLog.nodes(lost) + ": " + cause(silent, isPlanned));
        if (!isPlanned) {
            quarantine.separated(
                    lost, !peers.select(silent, this::isLegacyAndBack).isEmpty());
        }
        return true;
    }

    private boolean isLegacyAndBack(int nodeId) {
        return peers.isLegacy(nodeId) && outages.hasEnded(nodeId);
    }

    private String cause(NodeSet silent, boolean isPlanned) {
        if (isPlanned) {
            return "a disabled link or a missing provider kept them apart";
        }
        return silent.isEmpty()
                ? "they formed a ring without this node, for example because it was paused"
                : "node " + Integer.toUnsignedString(silent.get(0)) + " " + silence(silent.get(0));
    }

    private boolean hasExited(int nodeId) {
        return !outages.wasSilent(nodeId) && !peers.isReachable(nodeId);
    }

    private void evicted(int nodeId, boolean wasMember) {
        NodeSet observers = detector.reportingSilence(
                context.members, nodeId, peers.timing().responsiveNanos());
        faults.add(
                nodeId,
                Kind.UNRESPONSIVE,
                (wasMember ? "was removed from the ring: it " : "failed to join the ring: it ")
                        + silence(nodeId)
                        + (observers.isEmpty() ? "" : ", as confirmed by " + FaultLog.nodes(observers)));
        if (!peers.isLegacy(nodeId)) {
            readmission.separated(nodeId);
        } else if (!peers.hadPlannedOutage(nodeId)) {
            legacyQuarantine.evicted(nodeId, outages.hasEnded(nodeId));
        }
    }

    private String silence(int nodeId) {
        return (outages.hasEnded(nodeId) ? "did not respond for " : "has not responded for ")
                + FaultLog.seconds(outages.silenceNanos(nodeId));
    }
}
