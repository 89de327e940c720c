package carousel.totem.internal.membership;

import carousel.api.totem.RingCounter;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;

/**
 * Ensures that the surviving members of the old ring have the same messages before the new ring is installed
 * (totem-protocol 9).
 */
public final class RingRecovery {
    /**
     * After this many token visits in a row at which no member has old messages left to resend, the token's {@code seq}
     * field is known to be the number of the last resent message.
     */
    private static final int QUIET_VISITS_TO_KNOW_END = 2;
    /**
     * The number of token visits in a row at which no member has old messages left to resend. Only once it is reached
     * does the count for {@link #ROTATIONS_TO_INSTALL} start.
     */
    private static final int QUIET_VISITS_TO_COUNT = 3;
    /** The ring is installed after this many token visits in a row at which all members have all recovery messages. */
    private static final int ROTATIONS_TO_INSTALL = 2;

    private final RingContext context;
    /**
     * The members of the old ring that move to the new one (protocol rule R-2). If a message of the old ring is lost,
     * the messages after it are delivered only if one of these members sent them (protocol rule I-5).
     */
    private final NodeSet transitional = new NodeSet();

    private final RecoveryQueue queue;
    private boolean hasSetFlag;
    private int quietVisits;
    private int rotations;
    private int installSeq;
    private boolean hasOriginatedToken;

    public RingRecovery(RingContext context) {
        this.context = context;
        queue = new RecoveryQueue(context);
    }

    public NodeSet transitional() {
        return transitional;
    }

    public RecoveryQueue queue() {
        return queue;
    }

    /**
     * Determines which members move with this node from the old ring to the new one. If any of them lacks messages of
     * the old ring, queues the old messages for resending (protocol rules ).
     */
    public void begin(ByteBuffer commit, int at) {
        int startSeq = context.start.messageSeq();
        context.recoveryWindow.reset(startSeq);
        queue.clear();
        hasSetFlag = false;
        quietVisits = 0;
        rotations = 0;
        installSeq = startSeq;
        hasOriginatedToken = false;
        transitional.clear();
        boolean isSomethingMissing = false;
        int low = context.ringWindow.highSeq();
        for (int i = 0; i < CommitToken.addrEntries(commit, at); i++) {
            int nodeId = CommitToken.addr(commit, at, i);
            int entry = CommitToken.entry(commit, at, i);
            if (context.members.contains(nodeId) && RingIdField.matches(commit, entry, context.installedRingId)) {
                transitional.add(nodeId);
                isSomethingMissing |= !CommitToken.receivedFlag(commit, entry);
                low = SequenceNumber.min(low, CommitToken.aru(commit, entry));
            }
        }
        if (isSomethingMissing) { // resend the old messages that a member may lack (protocol rules)
            queue.begin(context.ringWindow, low, context.ringWindow.highSeq());
            RingContext.LOG.debug("Originated {} messages of ring {}.", queue.size(), context.installedRingId);
        }
    }

    /** Builds the ring's first token (protocol rule R-6). Returns false if it has already been built. */
    public boolean originateToken() {
        if (hasOriginatedToken) {
            return false;
        }
        hasOriginatedToken = true;
        context.statistics.count(RingCounter.ORF_TOKEN_TX);
        ByteBuffer token = context.lastToken.begin(OrfToken.length(0));
        hasSetFlag = queue.size() > 0;
        OrfToken.putFirst(
                token, 0, context.nodeId, context.start.messageSeq(), context.start.tokenSeq(), context.ringId);
        OrfToken.retransFlg(token, 0, hasSetFlag ? 1 : 0);
        context.lastToken.finish(OrfToken.length(0), context.nodeId, context.newMembers.next(context.nodeId));
        return true;
    }

    /**
     * Tracks the progress of recovery at a token visit. Returns true when the new ring must be installed (protocol rule
     *
     */
    public boolean visit(ByteBuffer token) {
        if (queue.size() > 0) {
            if (OrfToken.retransFlg(token, 0) == 0) {
                OrfToken.retransFlg(token, 0, 1);
                hasSetFlag = true;
            }
        } else if (OrfToken.retransFlg(token, 0) != 0 && hasSetFlag) {
            OrfToken.retransFlg(token, 0, 0);
            hasSetFlag = false;
        }
        quietVisits = OrfToken.retransFlg(token, 0) == 0 ? quietVisits + 1 : 0;
        if (quietVisits == QUIET_VISITS_TO_KNOW_END) {
            installSeq = OrfToken.seq(token, 0);
        }
        boolean allMembersComplete = !SequenceNumber.precedes(OrfToken.aru(token, 0), installSeq);
        rotations = quietVisits >= QUIET_VISITS_TO_COUNT && allMembersComplete ? rotations + 1 : 0;
        return rotations == ROTATIONS_TO_INSTALL;
    }
}
