package carousel.totem.internal.lease;

import carousel.totem.internal.RingContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the peers without which this node has continued in a ring with a majority, and notifies them in its pongs
 * (protocol rule O-13). A peer whose clocks have stopped cannot find that out by itself.
 */
final class LeftOutPeers {
    /** The time in which a peer was last missing from the rings with a majority. */
    private static final class Absence {
        /** The last such ring that this node has committed. */
        long lastRing;

        /** Whether this node has installed one of them. Only then had all promises to the peer expired. */
        boolean isConfirmed;

        boolean isOver;
    }

    private final RingContext context;
    private final Map<Integer, Absence> byNode = new HashMap<>();

    LeftOutPeers(RingContext context) {
        this.context = context;
    }

    /** Records the ring that this node has just committed. */
    void committed() {
        boolean isMajority = context.votes.isMajority(context.newMembers);
        // Every absence is updated, because a pong must cover no ring before one that left out its receiver.
        for (Map.Entry<Integer, Absence> entry : byNode.entrySet()) {
            Absence absence = entry.getValue();
            if (context.newMembers.contains(entry.getKey())) {
                absence.isOver = true;
            } else if (isMajority) {
                absence.lastRing = context.ringId.sequence();
                absence.isConfirmed &= !absence.isOver;
                absence.isOver = false;
            }
        }
    }

    /** Records the ring that this node has just installed. */
    void installed() {
        if (!context.votes.isMajority(context.members)) {
            return;
        }
        for (int i = 0; i < context.configuredNodes.size(); i++) {
            int nodeId = context.configuredNodes.get(i);
            if (!context.members.contains(nodeId)) {
                Absence absence = new Absence();
                absence.lastRing = context.installedRingId.sequence();
                absence.isConfirmed = true;
                byNode.put(nodeId, absence);
            }
        }
    }

    /** Adds the last ring without a peer to the pong for that peer. Call it after the promise has been written. */
    void write(int nodeId, ByteBuffer pong, int at) {
        Absence absence = byNode.get(nodeId);
        if (absence != null && absence.isConfirmed && !PromiseField.isFromOutside(pong, at)) {
            PromiseField.putLeftOut(pong, at, absence.lastRing);
        }
    }
}
