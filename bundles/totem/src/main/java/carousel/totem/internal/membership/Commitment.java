package carousel.totem.internal.membership;

import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.RingIdField;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Proposes the agreed members as a new ring. The commit token collects each member's state of its old ring (K rules of
 * totem-protocol 8).
 */
public final class Commitment {
    /** A new ring's sequence is the highest known sequence plus this step. */
    private static final int RING_SEQUENCE_STEP = 4;

    private final RingContext context;
    private final RingTransitions states;
    private final Gathering gathering;

    public Commitment(RingContext context, RingTransitions states, Gathering gathering) {
        this.context = context;
        this.states = states;
        this.gathering = gathering;
    }

    /** Creates the commit token. Only the representative does this (protocol rule K-1). */
    public ByteBuffer create(NodeSet members) {
        RingId ringId = new RingId(context.nodeId, context.ringSequenceMax + RING_SEQUENCE_STEP);
        ByteBuffer token = context.lastToken.begin(CommitToken.length(members.size()));
        CommitToken.put(token, 0, context.nodeId, 0, ringId, 0, members.size());
        members.put(token, CommitToken.ADDR_OFFSET);
        return token;
    }

    /**
     * Makes this node's next ring newer than one that the other members may be proposing now. They can then see from its
     * sequence number that this node has left them (protocol rule U-3).
     */
    public void skipSequence() {
        context.recordRingSequence(context.ringSequenceMax + RING_SEQUENCE_STEP);
    }

    /** Handles a commit token according to the ring state and its rotation (protocol rules K-4, K-6, K-8). */
    public void received(ByteBuffer token, int at) {
        switch (states.current()) {
            case OPERATIONAL -> {}
            case GATHER -> {
                if (isForThisRound(token, at)) {
                    int length = CommitToken.length(CommitToken.addrEntries(token, at));
                    states.accept(token, at, length);
                }
            }
            case COMMIT -> {
                if (isOfThisRing(token, at) && isFilled(token, at)) { // K-6: every member has filled its entry
                    states.recover(token, at);
                }
            }
            case RECOVERY -> {
                // After the commit token's second rotation, every member has entered RECOVERY (protocol rule K-8).
                if (isOfThisRing(token, at) && isFilled(token, at) && hasMadeTwoRounds(token, at)) {
                    states.originateToken();
                }
            }
        }
    }

    /**
     * Returns whether the commit token lists exactly this node's candidates, is for a newer ring, and expects this
     * node's entry next (protocol rule K-4).
     */
    private boolean isForThisRound(ByteBuffer token, int at) {
        int entries = CommitToken.addrEntries(token, at);
        int index = CommitToken.membIndex(token, at);
        NodeSet candidates = gathering.candidates();
        if (entries != candidates.size()
                || index == entries
                || CommitToken.addr(token, at, index) != context.nodeId
                || Long.compareUnsigned(
                                RingIdField.sequence(token, at + CommitToken.RING_OFFSET), context.ringId.sequence())
                        <= 0) {
            return false;
        }
        for (int i = 0; i < entries; i++) {
            if (CommitToken.addr(token, at, i) != candidates.get(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean isOfThisRing(ByteBuffer token, int at) {
        return RingIdField.matches(token, at + CommitToken.RING_OFFSET, context.ringId)
                && CommitToken.addrEntries(token, at) == context.newMembers.size();
    }

    private static boolean isFilled(ByteBuffer token, int at) {
        return CommitToken.membIndex(token, at) == CommitToken.addrEntries(token, at);
    }

    /**
     * Returns whether the commit token has completed its second rotation. The hop counter tells it apart from a late
     * duplicate of the first rotation (protocol rule K-3).
     */
    private static boolean hasMadeTwoRounds(ByteBuffer token, int at) {
        return CommitToken.tokenSeq(token, at) == 2 * CommitToken.addrEntries(token, at);
    }

    /** Writes this node's state of the old ring into the token and returns the new ring's id (protocol rule K-2). */
    public RingId fillEntry(ByteBuffer token) {
        int entries = CommitToken.addrEntries(token, 0);
        int index = CommitToken.membIndex(token, 0);
        context.newMembers.setTo(token, CommitToken.ADDR_OFFSET, entries);
        MessageWindow window = context.ringWindow;
        CommitToken.putEntry(
                token,
                CommitToken.entry(token, 0, index),
                context.installedRingId,
                window.aru(),
                context.highDelivered,
                window.aru() == window.highSeq());
        markMembersWithGaps(token, index);
        CommitToken.membIndex(token, 0, index + 1);
        CommitToken.tokenSeq(token, 0, CommitToken.tokenSeq(token, 0) + 1);
        return RingIdField.get(token, CommitToken.RING_OFFSET);
    }

    /**
     * Saves the new ring's sequence number before any other node learns of it (protocol rule K-2.5). If saving fails,
     * stops this ring member and returns false.
     */
    public boolean store(RingId ringId) {
        try {
            context.store.store(ringId.sequence());
            return true;
        } catch (IOException notStored) {
            context.fail(notStored);
            return false;
        }
    }

    /** Sends the commit token to the next member, which becomes the target of all tokens on this ring. */
    public void send(ByteBuffer token) {
        int length = CommitToken.length(CommitToken.addrEntries(token, 0));
        context.lastToken.finish(length, context.nodeId, context.newMembers.next(context.nodeId));
        context.lastToken.send();
        context.statistics.count(RingCounter.MEMB_COMMIT_TOKEN_TX);
    }

    /**
     * Marks in the commit token each member of this node's old ring that lacks messages which another member of that
     * ring has received (protocol rule K-2.3).
     */
    private void markMembersWithGaps(ByteBuffer token, int lastIndex) {
        int highest = context.ringWindow.aru();
        for (int i = 0; i <= lastIndex; i++) {
            int entry = CommitToken.entry(token, 0, i);
            if (RingIdField.matches(token, entry, context.installedRingId)
                    && SequenceNumber.precedes(highest, CommitToken.aru(token, entry))) {
                highest = CommitToken.aru(token, entry);
            }
        }
        for (int i = 0; i <= lastIndex; i++) {
            int entry = CommitToken.entry(token, 0, i);
            if (RingIdField.matches(token, entry, context.installedRingId)
                    && SequenceNumber.precedes(CommitToken.aru(token, entry), highest)) {
                CommitToken.receivedFlag(token, entry, false);
            }
        }
    }

    /** Forwards the commit token in its second rotation (protocol rule K-7). */
    public void forward(ByteBuffer received, int at) {
        int length = CommitToken.length(CommitToken.addrEntries(received, at));
        ByteBuffer token = context.lastToken.begin(received, at, length);
        CommitToken.tokenSeq(token, 0, CommitToken.tokenSeq(token, 0) + 1);
        send(token);
    }
}
