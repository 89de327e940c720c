package carousel.totem.internal;

import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.wire.HoldCancel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Whether the ring is idle, so that its representative holds the token for a while instead of passing it on (T-2, T-3 and H rules of
 * totem-protocol 11). Every member finds that out from the token alone; who wants the token then has to ask for it.
 */
final class TokenHold {
    private final RingContext context;
    private final RingStates states;
    private final TokenTimers timers;
    private final LoopTimer ownRequest;
    private final HoldDelay delay = new HoldDelay();
    private final ByteBuffer holdCancel =
            ByteBuffer.allocateDirect(HoldCancel.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    /** token.seq as received at the previous visit. */
    private int lastSeq;
    /** Consecutive tokens with the same seq. */
    private int seqUnchanged;

    private boolean isHeld;

    /** @param letGo what a hold cancel brings about */
    TokenHold(RingContext context, RingStates states, TokenTimers timers, Runnable letGo) {
        this.context = context;
        this.states = states;
        this.timers = timers;
        ownRequest = context.newTimer(letGo);
    }

    /** Begins with a new ring. */
    void reset() {
        lastSeq = context.start.messageSeq() - 1;
        seqUnchanged = 0;
        delay.reset();
        isHeld = false;
    }

    /** Finds out from the number of the last message whether the ring is idle (T-2, T-3). */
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
        lastSeq = seq;
        int limit = context.settings.seqnoUnchangedConst();
        boolean isAlone = context.newMembers.size() == 1; // the token is there at once when it is wanted
        isHeld = context.isRepresentative()
                ? seqUnchanged > limit && (isAlone || delay.isOver(context.loop.nanoTime()))
                : seqUnchanged >= limit;
    }

    /** Whether the representative holds the token, as far as this node can tell. */
    boolean isHeld() {
        return isHeld;
    }

    /** Whether this node is the representative, and holds the token. */
    boolean isHeldHere() {
        return isHeld && context.isRepresentative();
    }

    /** Lets the token go on: it carries something, or no ring turns. */
    void end() {
        isHeld = false;
    }

    /** Asks the representative for the token, if it is being held (H-2). */
    void requestToken() {
        if (!isHeld || states.is(RingState.GATHER) || states.is(RingState.COMMIT)) {
            return;
        }
        isHeld = false;
        if (context.isRepresentative()) { // H-4
            delay.reset(); // it loses nothing by holding the token that it wants itself
            ownRequest.start(0); // the messages of this turn of the loop go together
            return;
        }
        HoldCancel.put(holdCancel, 0, context.nodeId, context.ringId);
        context.statistics.count(RingCounter.TOKEN_HOLD_CANCEL_TX);
        context.network.broadcast(holdCancel, true);
    }

    /** Notes that somebody asks for the token: it makes many rounds before it is held again. */
    void tokenRequested() {
        if (isHeldHere()) {
            delay.requested(context.loop.nanoTime());
        }
        seqUnchanged = 0;
    }
}
