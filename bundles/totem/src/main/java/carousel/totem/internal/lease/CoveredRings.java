package carousel.totem.internal.lease;

import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which is the oldest ring that the lease covers. That ring changes whenever other nodes may have been quorate
 * without this node, which makes the quorum service report a loss (protocol rules O-3, O-11, O-13).
 */
final class CoveredRings {
    private static final int MAX_RECOVERED_RINGS = 32;

    private final RingContext context;

    /** The latest rings that the other members may have installed with this node as a member. */
    private final ArrayDeque<RingId> recoveredRings = new ArrayDeque<>();

    private long firstRing;

    /** The ring that was installed when the lease was last known to be valid. */
    private long lastLeasedRing;

    /** The ring that was installed when no lease was last required. Nothing is known about the time before it. */
    private long lastUnleasedRing;

    /** The newest ring that is known to have had a majority without this node. */
    private long lastMissedRing;

    /** Whether the next lease cannot continue the previous one. */
    private boolean isInterrupted = true;

    CoveredRings(RingContext context) {
        this.context = context;
    }

    /** Records that the next lease does not prove that no other nodes have been quorate since the previous one. */
    void interrupt() {
        isInterrupted = true;
    }

    /** Checks whether an accepted promise reaches back to the last ring that had a lease (protocol rule O-11). */
    void accepted(Lease lease, ByteBuffer pong, int at) {
        if (lease.hasEnded(context.loop.nanoTime()) && !PromiseField.covers(pong, at, lastLeasedRing)) {
            interrupt();
        }
    }

    /** Returns the first ring of the lease that replaces {@code previous}. */
    long next(Lease previous, boolean isRequired, long endNanos, long nowNanos) {
        long installedRing = context.installedRingId.sequence();
        if (!previous.isRequired()) {
            lastUnleasedRing = installedRing;
        }
        if (previous.hasEnded(nowNanos) && (isInterrupted || !isRequired) && isNewer(installedRing, firstRing)) {
            firstRing = installedRing;
        }
        if (isRequired && endNanos - nowNanos > 0) {
            lastLeasedRing = installedRing;
            isInterrupted = false;
        }
        return firstRing;
    }

    /**
     * Handles the news that a ring with a majority was installed without this node (protocol rule O-13).
     *
     * @return whether the lease has covered an older ring until now
     */
    boolean leftOutOf(long ringSequence) {
        if (isNewer(firstRing, ringSequence)
                || isNewer(lastUnleasedRing, ringSequence)
                || !isNewer(ringSequence, lastMissedRing)) {
            return false;
        }
        lastMissedRing = ringSequence;
        // The next ring can have a lease in any case, even if a peer with other votes has named a still newer one.
        long installedRing = context.installedRingId.sequence();
        firstRing = (isNewer(ringSequence, installedRing) ? installedRing : ringSequence) + 1;
        return true;
    }

    /**
     * Reads the filled commit token of the ring that this node has committed.
     *
     * @return the sequence of a ring without this node from which a majority comes, or 0 if there is no newer one
     */
    long recovering(ByteBuffer token, int at) {
        Map<RingId, Long> votesByRing = new HashMap<>();
        long leftOutOf = 0;
        for (int i = 0; i < CommitToken.addrEntries(token, at); i++) {
            RingId origin = RingIdField.get(token, CommitToken.entry(token, at, i));
            if (isNewer(origin.sequence(), context.installedRingId.sequence()) && !recoveredRings.contains(origin)) {
                long votes = votesByRing.getOrDefault(origin, 0L) + context.votes.of(CommitToken.addr(token, at, i));
                votesByRing.put(origin, votes);
                // Nodes that are a majority only by this node's lowered count need not have been quorate.
                if (context.votes.isMajority(votes) && !context.votes.isAtMostHalf(votes)) {
                    leftOutOf = origin.sequence();
                }
            }
        }
        if (recoveredRings.size() == MAX_RECOVERED_RINGS) {
            recoveredRings.removeFirst();
        }
        recoveredRings.addLast(context.ringId);
        return leftOutOf;
    }

    /** Returns whether this node has not been a member of a ring, as far as it remembers. */
    boolean isUnknown(RingId ring) {
        return !ring.equals(context.installedRingId) && !recoveredRings.contains(ring);
    }

    private static boolean isNewer(long ringSequence, long other) {
        return Long.compareUnsigned(ringSequence, other) > 0;
    }
}
