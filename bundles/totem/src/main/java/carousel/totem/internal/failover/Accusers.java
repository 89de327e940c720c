package carousel.totem.internal.failover;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a member that lists failed nodes in its join message still belongs to this node's ring (protocol rule
 * U-7). The message names the ring that its sender has last committed. Only the sender's note shows whether it has also
 * installed that ring, and the note can arrive later.
 */
public final class Accusers {
    /** A changed note is sent within 200 ms, and twice more at that interval (knet-connectivity 8). */
    private static final long NOTE_NANOS = 450_000_000;

    /** The newest ring that a member's join messages have named, and when the first of them arrived. */
    private record NewerRing(long sequence, long seenNanos) {}

    private final RingContext context;
    private final PeerMeasurements peers;
    private final DetectionMode mode;
    private final Map<Integer, NewerRing> newerRings = new HashMap<>();

    Accusers(RingContext context, PeerMeasurements peers, DetectionMode mode) {
        this.context = context;
        this.peers = peers;
        this.mode = mode;
    }

    /**
     * Records a join message, and returns whether it must be ignored until the sender's note has had time to arrive.
     *
     * @param accused the failed nodes of the message
     * @param failed the failed nodes that this node already has
     */
    public boolean awaitsNote(int sender, long ringSequence, NodeSet accused, NodeSet failed) {
        // A node of a ring that was committed but not installed can pass on a leave message before that arrives here.
        boolean isInRing = context.members.contains(sender)
                || (context.newMembers.contains(sender) && ringSequence == context.ringId.sequence());
        if (sender == context.nodeId || !isInRing || !namesNewerRing(ringSequence)) {
            return false;
        }
        long nowNanos = context.loop.nanoTime();
        NewerRing ring = newerRings.merge(
                sender,
                new NewerRing(ringSequence, nowNanos),
                (known, next) -> Long.compareUnsigned(next.sequence(), known.sequence()) > 0 ? next : known);
        return nowNanos - ring.seenNanos() < NOTE_NANOS
                && !hasMovedOn(sender, ringSequence)
                && !accused.allMatch(id -> id == sender || failed.contains(id) || isUnresponsivePeer(id));
    }

    private boolean isUnresponsivePeer(int nodeId) {
        return nodeId != context.nodeId && !peers.isResponsive(nodeId);
    }

    /** Returns whether a member has installed another ring, so that its accusations count as those of a non-member. */
    public boolean hasMovedOn(int nodeId, long joinRingSequence) {
        long theirSequence = peers.note(nodeId).ringSequence();
        return namesNewerRing(joinRingSequence)
                && namesNewerRing(theirSequence)
                && theirSequence != context.recoveredRingId.sequence();
    }

    private boolean namesNewerRing(long ringSequence) {
        return mode.isFast() && Long.compareUnsigned(ringSequence, context.installedRingId.sequence()) > 0;
    }

    void installed() {
        newerRings.clear();
    }
}
