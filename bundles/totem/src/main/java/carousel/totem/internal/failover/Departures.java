package carousel.totem.internal.failover;

import carousel.api.totem.NodeFault.Kind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/** Logs why a new ring has lost members, and records them for their readmission. */
record Departures(
        RingContext context,
        PeerMeasurements peers,
        FaultLog faults,
        FailureDetector detector,
        Outages outages,
        MessageGap gap,
        Readmission readmission) {
    /**
     * Records the nodes that are missing from the ring that was just installed.
     *
     * @param left all members of the previous ring that did not move to this one together with this node
     * @param lostMembers those of them that sent no leave message
     * @param isLogged whether this node has already logged why it left the others
     */
    void record(NodeSet left, NodeSet lostMembers, boolean isLogged) {
        // A node that fell silent while it was joining has stalled the ring too.
        NodeSet lost = outages.failedToJoin();
        lost.addAll(lostMembers);
        NodeSet silent = peers.select(lost, id -> !context.members.contains(id) && outages.wasSilent(id));
        // After an outage of the whole network, the nodes that happen to meet first must not blame the others.
        boolean stayedQuorate = peers.isMajorityWithSelf(
                peers.select(context.members, id -> !left.contains(id) && !outages.wasSilent(id)));
        NodeSet absent = peers.select(left, id -> !context.members.contains(id));
        absent.addAll(silent);
        // A joining node that loses messages can block a recovery, and then leaves without ever having been a member.
        absent.addAll(peers.select(gap.affected(), id -> !context.members.contains(id)));
        for (int i = 0; i < absent.size(); i++) {
            int nodeId = absent.get(i);
            readmission.separated(nodeId, stayedQuorate, silent.contains(nodeId) && !peers.hadPlannedOutage(nodeId));
            if (gap.hasFailedToReceive(nodeId)) {
                readmission.failedToReceive(nodeId);
            }
        }
        if (!peers.isMajority(lost)) {
            for (int i = 0; i < silent.size(); i++) {
                logEviction(silent.get(i), lostMembers.contains(silent.get(i)));
            }
        } else if (!isLogged) {
            faults.add(
                    context.nodeId,
                    Kind.ISOLATED,
                    "was separated from " + FaultLog.nodes(lost) + ": " + cause(lost, silent));
        }
    }

    private String cause(NodeSet lost, NodeSet silent) {
        if (!peers.isMajority(peers.select(lost, id -> !peers.hadPlannedOutage(id)))) {
            return "a disabled link or a missing provider kept them apart";
        }
        return silent.isEmpty()
                ? "they formed a ring without this node, for example because it was paused"
                : "node " + Integer.toUnsignedString(silent.get(0)) + " " + silence(silent.get(0));
    }

    private void logEviction(int nodeId, boolean wasMember) {
        NodeSet observers = detector.reportingSilence(
                context.members, nodeId, peers.timing().responsiveNanos());
        faults.add(
                nodeId,
                Kind.UNRESPONSIVE,
                (wasMember ? "was removed from the ring: it " : "failed to join the ring: it ")
                        + silence(nodeId)
                        + (observers.isEmpty() ? "" : ", as confirmed by " + FaultLog.nodes(observers)));
    }

    private String silence(int nodeId) {
        return (outages.hasEnded(nodeId) ? "did not respond for " : "has not responded for ")
                + FaultLog.seconds(outages.silenceNanos(nodeId));
    }
}
