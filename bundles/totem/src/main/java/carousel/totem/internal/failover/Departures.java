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
        Readmission readmission,
        Quarantine quarantine,
        LegacyQuarantine legacyQuarantine) {

    /**
     * Records the members of the previous ring that left without a leave message.
     *
     * @return whether this node was separated from a majority that is still running
     */
    boolean record(NodeSet lost) {
        NodeSet absent = peers.select(lost, id -> !context.members.contains(id));
        NodeSet silent = peers.select(absent, peers::isSilent);
        if (!peers.isMajority(lost)) {
            for (int i = 0; i < silent.size(); i++) {
                evicted(silent.get(i));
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
            quarantine.separated();
        }
        return true;
    }

    private String cause(NodeSet silent, boolean isPlanned) {
        if (isPlanned) {
            return "a disabled link or a missing provider kept them apart";
        }
        return silent.isEmpty()
                ? "they formed a ring without this node, for example because it was paused"
                : "node " + Integer.toUnsignedString(silent.get(0)) + " has not responded for "
                        + silence(silent.get(0));
    }

    private boolean hasExited(int nodeId) {
        return !peers.isSilent(nodeId) && !peers.isReachable(nodeId);
    }

    private void evicted(int nodeId) {
        NodeSet observers = detector.reportingSilence(
                context.members, nodeId, peers.timing().responsiveNanos());
        faults.add(
                nodeId,
                Kind.UNRESPONSIVE,
                "was removed from the ring: it has not responded for " + silence(nodeId)
                        + (observers.isEmpty() ? "" : ", as confirmed by " + FaultLog.nodes(observers)));
        if (!peers.isLegacy(nodeId)) {
            readmission.separated(nodeId);
        } else if (!peers.hadPlannedOutage(nodeId)) {
            legacyQuarantine.evicted(nodeId);
        }
    }

    private String silence(int nodeId) {
        return FaultLog.seconds(peers.links().unansweredNanos(nodeId));
    }
}
