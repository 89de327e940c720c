package carousel.totem.internal.failover;

import carousel.api.totem.RingState;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.wire.Mcast;

/**
 * Detects that messages to or from this node are lost, although tokens and probes pass (protocol rule Q-7).
 *
 * <p>The token names the oldest message that a member lacks. A node that lacks it cannot know whether the fault is its
 * own or the sender's, so the members publish whether they have that message.
 */
final class MessageGap {
    /** What a node publishes about lost messages in its note. */
    enum Report {
        NONE,
        /** The node has the message that its ring keeps retransmitting. */
        RECEIVED,
        /** The node lacks that message. */
        MISSING,
        /** The node has left the majority because of such a message. */
        LEFT
    }

    // These times follow the link layer's fixed intervals, and not the token timeout.

    /** A shorter gap is not worth a report to every peer. */
    private static final long REPORT_NANOS = 250_000_000;

    /** The time in which the reports of all members arrive. */
    private static final long AGREEMENT_NANOS = 1_000_000_000;

    /** The time in which the link layer adapts to a path that drops all large packets (knet-connectivity 7). */
    private static final long ADAPTATION_NANOS = 2_000_000_000;

    private final RingContext context;
    private final RingTransitions states;
    private final PeerMeasurements peers;

    /** The members of a ring that has had a reported gap since the last installation. */
    private final NodeSet affected = new NodeSet();

    /** The nodes that have declared "failed to receive" since the last installation (protocol rule T-12). */
    private final NodeSet failedReceivers = new NodeSet();

    private long ringSequence;
    private long visitNanos;
    private long durationNanos;

    /** The duration at which the gap outlasted {@code fail_recv_const} visits, or its whole duration until then. */
    private long countedNanos;

    /** For how much of the duration the reports of a majority have shown this node to be at fault. */
    private long blamedNanos;

    /** The blamed time of gaps that a ring change has interrupted, since a ring last worked. */
    private long interruptedNanos;

    private int visits;
    private boolean isStuck;
    private boolean isMissingHere;
    private boolean isOwnMessage;

    /** Set from the moment that this node leaves because of a gap, until it is in a majority again. */
    private boolean hasLeft;

    /** Whether this node has returned to a majority after it had left. It then leaves sooner for a while. */
    private boolean hasReturned;

    private long returnedNanos;

    MessageGap(RingContext context, RingTransitions states, PeerMeasurements peers) {
        this.context = context;
        this.states = states;
        this.peers = peers;
    }

    /**
     * Records a token visit.
     *
     * @param aru the token's sequence number up to which all members have all messages
     * @param visitsWithSameGap for how many visits a member has been missing the next message
     * @param hasOutlastedRetransmissions whether that message has been requested repeatedly
     */
    void visited(int aru, int visitsWithSameGap, boolean hasOutlastedRetransmissions, long nowNanos) {
        // The time for which the token is late does not count, because nothing is retransmitted then.
        long elapsedNanos = Math.min(nowNanos - visitNanos, peers.timing().lateNanos());
        if (ringSequence != context.ringId.sequence()) {
            interruptedNanos += blamedNanos;
        }
        if (visitsWithSameGap == 0 && !context.isChangingRing()) {
            interruptedNanos = 0;
        }
        durationNanos = visitsWithSameGap == 0 ? 0 : durationNanos + elapsedNanos;
        visitNanos = nowNanos;
        visits = visitsWithSameGap;
        countedNanos = visits > context.settings.failReceiveConst() ? countedNanos : durationNanos;
        isStuck = hasOutlastedRetransmissions && durationNanos >= REPORT_NANOS;
        if (isStuck) {
            MessageWindow window = states.is(RingState.RECOVERY) ? context.recoveryWindow : context.ringWindow;
            DatagramFrame message = window.get(aru + 1);
            isMissingHere = window.aru() == aru;
            isOwnMessage = message != null && Mcast.systemFrom(message.bytes, message.start) == context.nodeId;
            ringSequence = context.ringId.sequence();
            affected.setTo(context.newMembers);
        }
        blamedNanos = isBlamed() ? blamedNanos + elapsedNanos : 0;
    }

    private boolean isOpen() {
        return isStuck && ringSequence == context.ringId.sequence() && !states.is(RingState.GATHER);
    }

    Report report() {
        // A node that is returning to a majority must be a witness too, or a gap would block that ring's recovery.
        if (hasLeft && !(isOpen() && peers.isMajority(context.newMembers))) {
            return Report.LEFT;
        }
        if (!isOpen()) {
            return Report.NONE;
        }
        return isMissingHere ? Report.MISSING : Report.RECEIVED;
    }

    /** Returns whether this node lacks a message that a majority has, or a majority lacks its message. */
    private boolean isBlamed() {
        return isOpen() && (isMissingHere || isOwnMessage) && peers.isMajority(witnesses());
    }

    /** Returns whether this node must leave. Members that have only just got the message may still pass it on. */
    boolean isAtFault() {
        return durationNanos >= limitNanos() && blamedNanos >= REPORT_NANOS && isBlamed();
    }

    /** Returns whether the ring keeps retransmitting a message that another node has sent. */
    boolean concernsAnotherSender() {
        return isOpen() && !isOwnMessage;
    }

    /** Returns whether a majority lacks another node's message, which this node's paths cannot explain. */
    boolean isFaultOfAnotherSender() {
        NodeSet lacking = peers.select(context.newMembers, id -> peers.note(id).gap() == Report.MISSING);
        return concernsAnotherSender()
                && (isMissingHere ? peers.isMajorityWithSelf(lacking) : peers.isMajority(lacking));
    }

    /** Returns whether this node and a majority have the message, so that other paths can carry its retransmissions. */
    boolean isFaultOfAnotherReceiver() {
        return isOpen()
                && !isMissingHere
                && peers.isMajorityWithSelf(
                        peers.select(context.newMembers, id -> peers.note(id).gap() == Report.RECEIVED));
    }

    private NodeSet witnesses() {
        Report opposite = isMissingHere ? Report.RECEIVED : Report.MISSING;
        return peers.select(context.newMembers, id -> peers.note(id).gap() == opposite);
    }

    private long limitNanos() {
        if (hasLeft
                || (hasReturned && visitNanos - returnedNanos < peers.timing().memoryNanos())) {
            return AGREEMENT_NANOS;
        }
        return visits > context.settings.failReceiveConst()
                ? ADAPTATION_NANOS
                : Math.max(ADAPTATION_NANOS, peers.timing().evictionNanos() - interruptedNanos);
    }

    /** Returns whether the node at fault has had the time to leave. Call it after fail_recv_const visits. */
    boolean isOverdue() {
        return durationNanos >= Math.max(ADAPTATION_NANOS, countedNanos) + AGREEMENT_NANOS;
    }

    /** Records that this node leaves the ring, and returns the reason for the log. */
    String leave() {
        hasLeft = true;
        String nodes = FaultLog.nodes(witnesses());
        return (isMissingHere
                        ? "it has failed to receive a message that reached " + nodes
                        : "one of its messages has failed to reach " + nodes)
                + ", despite retransmissions for " + FaultLog.seconds(durationNanos);
    }

    /** Records that a node has declared "failed to receive". It is not to blame if this node lacks the message too. */
    void failedToReceive(int nodeId) {
        if (!(isStuck && isMissingHere)) {
            failedReceivers.add(nodeId);
        }
    }

    boolean hasFailedToReceive(int nodeId) {
        return failedReceivers.contains(nodeId);
    }

    /** Returns the nodes that were in a ring with a gap, which may never have been installed. Read-only. */
    NodeSet affected() {
        return affected;
    }

    /** Forgets the previous ring's gap. Call it after the departures from that ring were recorded. */
    void installed() {
        affected.clear();
        failedReceivers.clear();
        if (hasLeft && peers.isMajority(context.members)) {
            hasLeft = false;
            hasReturned = true;
            returnedNanos = context.loop.nanoTime();
        }
    }
}
