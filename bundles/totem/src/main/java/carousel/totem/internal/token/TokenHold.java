package carousel.totem.internal.token;

import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.wire.HoldCancel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Detects an idle ring, in which the representative holds the token for a while instead of forwarding it. The other
 * members infer the hold from the token's unchanged sequence number, and must request the token when they need to send
 * (protocol rules T-2, T-3; totem-protocol 11).
 *
 * <p>The hold is a mode of the ring, not a {@link TokenLocation}. It stays in effect while the token makes its rotation
 * between two holds, and a request can end it before the representative has forwarded the token.
 */
final class TokenHold {
    private final RingContext context;
    private final RingTransitions states;
    private final TokenTimers timers;
    private final LoopTimer ownRequest;
    private final HoldDelay delay = new HoldDelay();
    private final ByteBuffer holdCancel =
            ByteBuffer.allocateDirect(HoldCancel.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    /** The token's message sequence number at the previous token visit. */
    private int lastSeq;
    /** The number of token visits in a row without a new message. */
    private int seqUnchanged;

    private boolean isInEffect;

    /** Like {@link #seqUnchanged}, but not reset by a request for the token, which the representative may have missed. */
    private long idleVisits;

    /** Creates an instance. {@code release} forwards the held token when this node itself needs to send. */
    TokenHold(RingContext context, RingTransitions states, TokenTimers timers, Runnable release) {
        this.context = context;
        this.states = states;
        this.timers = timers;
        ownRequest = context.newTimer(release);
    }

    /** Resets the state for a new ring. */
    void reset() {
        lastSeq = context.start.messageSeq() - 1;
        seqUnchanged = 0;
        delay.reset();
        isInEffect = false;
        idleVisits = 0;
    }

    /** Determines from the token's message sequence number whether the ring is idle (protocol rules T-2, T-3). */
    void tokenReceived(int seq) {
        if (seq == lastSeq) {
            timers.startMergeUnlessRunning();
            seqUnchanged++;
        } else {
            timers.cancelMerge();
            timers.stopHold();
            seqUnchanged = 0;
            delay.traffic(context.loop.nanoTime());
        }
        idleVisits = seq == lastSeq ? idleVisits + 1 : 0;
        lastSeq = seq;
        int limit = context.settings.seqnoUnchangedConst();
        boolean isAlone = context.newMembers.size() == 1; // If alone, no other member waits for a held token.
        boolean isPrompt = isAlone || context.isParkingEnabled; // The delay would cost CPU time (protocol rule Y-10).
        isInEffect = context.isRepresentative()
                ? seqUnchanged > limit && (isPrompt || delay.isOver(context.loop.nanoTime()))
                : seqUnchanged >= limit;
    }

    /** Restarts the idle count, because the members park the token instead (protocol rule Y-1). */
    void suspend() {
        seqUnchanged = 0;
        isInEffect = false;
    }

    /** Returns whether the last token visit showed no new message. */
    boolean wasIdleVisit() {
        return idleVisits > 0;
    }

    /** Returns whether the ring has been idle for so many visits that the representative could hold the token. */
    boolean mayBeHeld() {
        return idleVisits >= context.settings.seqnoUnchangedConst() - 1;
    }

    /** Returns whether this node believes that the representative holds the token at each visit. */
    boolean isInEffect() {
        return isInEffect;
    }

    /** Returns whether this node is the representative and holds the token at each visit. */
    boolean isInEffectHere() {
        return isInEffect && context.isRepresentative();
    }

    /** Ends the hold, because there is traffic or no token is circulating. */
    void end() {
        isInEffect = false;
    }

    /** Requests the token from the representative if it is being held (protocol rule H-2). */
    void requestToken() {
        if (!isInEffect || states.is(RingState.GATHER) || states.is(RingState.COMMIT)) {
            return;
        }
        isInEffect = false;
        if (context.isRepresentative()) { // This node holds the token itself (protocol rule H-4).
            delay.reset(); // Allow the next hold at once: this node can end a hold without waiting.
            ownRequest.start(0); // Release the token after this loop iteration, to batch its messages.
            return;
        }
        sendHoldCancel();
    }

    /** Requests the token again with a hold cancel datagram, if the representative could be holding it. */
    void repeatRequest() {
        if (wasIdleVisit() && !context.isRepresentative()) {
            sendHoldCancel();
        }
    }

    private void sendHoldCancel() {
        HoldCancel.put(holdCancel, 0, context.nodeId, context.ringId);
        context.statistics.count(RingCounter.TOKEN_HOLD_CANCEL_TX);
        context.network.broadcast(holdCancel, true);
    }

    /** Records a request for the token, and restarts the idle count so that the token is not held again soon. */
    void tokenRequested() {
        if (isInEffectHere()) {
            delay.requested(context.loop.nanoTime());
        }
        seqUnchanged = 0;
    }
}
