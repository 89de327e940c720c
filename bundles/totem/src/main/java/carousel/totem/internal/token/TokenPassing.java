package carousel.totem.internal.token;

import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.failover.Failover;
import carousel.totem.internal.membership.CommitGate;
import carousel.totem.internal.membership.RingRecovery;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.message.OrderedDelivery;
import carousel.totem.internal.message.SendQueues;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Processes each token visit and forwards the token, as specified in totem-protocol 11. {@link TokenLocation} lists the
 * reasons for which the token can stay at this member after a visit.
 */
public final class TokenPassing {
    /**
     * Memory is released after it has been unused for this long. Releasing it whenever the ring is idle would make
     * every isolated message allocate again.
     */
    private static final long TRIM_NANOS = 1_000_000_000;

    /**
     * This member stops sending when unacknowledged messages use this much memory. The limit covers several token
     * rotations, so it is only reached when one member receives nothing while the others keep sending. A member may
     * always send less than flow control allows (protocol rule F-1).
     */
    public static final long MAX_WINDOW_BYTES = 24L << 20;

    private final RingContext context;
    private final RingTransitions states;
    private final Failover failover;
    private final CommitGate gate;
    private final RingRecovery recovery;
    private final OrderedDelivery delivery;
    private final SendQueues sendQueues;
    private final Runnable visitEnded;
    private final TokenFlowControl flowControl;
    private final RetransmitList retransmitList;
    private final TokenTimers timers;
    private final TokenHeartbeat heartbeat;
    private final TokenHold hold;
    private final TokenParking parking;
    private final ParkedVisit parked;
    private final DeferredTask ownDelivery;
    private final TokenPacing pace = new TokenPacing();
    private final LoopTimer delayTimer;

    /** Hop counter of the last accepted token (Corosync's my_token_seq). */
    private int tokenSeq;
    /** The token's aru ("all received up to") as received at the previous token visit. */
    private int lastAru;
    /** The bytes sent during the current token visit. */
    private int sentBytes;
    /** The number of token visits in a row at which a member still lacked the same message (protocol rule T-11). */
    private int aruCount;
    /** Counts this node's messages across all rings. Each message header carries it, but no receiver uses it. */
    private int thisSeqno;
    /** When unused memory was last released. */
    private long trimmedNanos;

    public TokenPassing(
            RingContext context,
            RingTransitions states,
            Failover failover,
            CommitGate gate,
            RingRecovery recovery,
            OrderedDelivery delivery,
            SendQueues sendQueues,
            Runnable visitEnded) {
        this.context = context;
        this.states = states;
        this.failover = failover;
        this.gate = gate;
        this.recovery = recovery;
        this.delivery = delivery;
        this.sendQueues = sendQueues;
        this.visitEnded = visitEnded;
        trimmedNanos = context.loop.nanoTime();
        delayTimer = context.newTimer(this::sendToken);
        flowControl = new TokenFlowControl(context);
        retransmitList = new RetransmitList(context);
        timers = new TokenTimers(context, states, failover, this::tokenRetransmitted);
        heartbeat = new TokenHeartbeat(context, states);
        hold = new TokenHold(context, states, timers, this::holdCancelReceived);
        parking = new TokenParking(context);
        parked = new ParkedVisit(context, this::sendOrReleaseParked, this::releaseParked);
        ownDelivery = new DeferredTask(context, this::deliverIfOperational);
    }

    public TokenTimers timers() {
        return timers;
    }

    /** Makes the token come to this member soon, in case it is held or parked (protocol rules H-2, Y-4). */
    public void requestToken() {
        if (location().isInParkedVisit()) {
            parked.scheduleSend();
        } else if (parking.requestToken()) {
            timers.retransmission().tokenRequested();
        } else {
            hold.requestToken();
        }
    }

    /**
     * Records a new message from another member. If an earlier one is missing, requests a token that may be parked, because only
     * the token can request the retransmission (protocol rule Y-4).
     */
    public void messageReceived(int sender) {
        parking.messageReceived(sender);
        if (context.ringWindow.aru() != context.ringWindow.highSeq() && parking.requestToken()) {
            timers.retransmission().tokenRequested();
        }
    }

    /**
     * Stops all token timers when the node enters the GATHER state, in which no token circulates (protocol rule G-1).
     */
    public void expectNoToken() {
        timers.cancelAll();
        delayTimer.cancel();
        pace.reset();
        heartbeat.cancel();
        hold.end();
        parking.reset();
        parked.end();
        context.lastToken.moveTo(TokenLocation.AWAY);
    }

    /** Resets flow control and starts the timers for the commit token (protocol rule K-2.6). */
    public void committed() {
        flowControl.reset();
        timers.commitTokenSent();
    }

    /** Resets the sequence numbers and starts the timers for a new ring (protocol rules ). */
    public void recovering() {
        tokenSeq = context.start.tokenSeq() - 1;
        aruCount = 0;
        lastAru = context.start.messageSeq();
        hold.reset();
        timers.commitTokenSent();
    }

    /** Processes a token visit. Ignores duplicate tokens and tokens from other rings. */
    public void received(ByteBuffer received, int at, int receivedLength) {
        if (states.is(RingState.GATHER)
                || states.is(RingState.COMMIT)
                // Ignore the token if none is expected or it belongs to another ring (protocol rules T-1, T-5).
                || !RingIdField.matches(received, at + OrfToken.RING_OFFSET, context.ringId)) {
            return;
        }
        if (!SequenceNumber.precedes(tokenSeq, OrfToken.tokenSeq(received, at))) { // duplicate (protocol rule T-5)
            if (!hold.isInEffectHere() && !location().isInParkedVisit()) {
                heartbeat.tokenReceived();
            }
            return;
        }
        context.statistics.tokensReceived++;
        endParkedVisit();
        int length = OrfToken.length(OrfToken.rtrEntries(received, at));
        ByteBuffer token = context.lastToken.begin(received, at, length);
        hold.tokenReceived(OrfToken.seq(token, 0));
        if (states.is(RingState.OPERATIONAL)) {
            release(OrfToken.aru(token, 0));
        }
        sendQueues.inUse().flush(); // queue the partly filled packet for sending (protocol rule T-6)
        int previousAru = lastAru;
        lastAru = OrfToken.aru(token, 0); // save "all received up to" before updating it (protocol rule T-7)
        boolean recovering = states.is(RingState.RECOVERY);
        MessageWindow window = recovering ? context.recoveryWindow : context.ringWindow;
        int waiting = recovering ? recovery.queue().size() : sendQueues.inUse().size();
        long nowNanos = context.loop.nanoTime();
        context.statistics.tokenTimes.received(nowNanos, waiting);
        pace.received(nowNanos);
        timers.retransmission().tokenReceived(nowNanos);
        parking.tokenReceived(received, at, receivedLength, nowNanos);
        int allowed = flowControl.allowed(token, waiting);
        boolean keepsOldest = failover.mayLoseRetransmissionTo(OrfToken.aruAddr(token, 0));
        int retransmitted = retransmitList.serve(token, window, allowed, keepsOldest); // protocol rule T-8
        boolean isUrgent = context.isChangingRing() && failover.isTokenHeartbeat();
        retransmitList.request(token, window, isUrgent); // the messages that this node lacks (protocol rule T-9)
        int sent = send(token, window, allowed - retransmitted);
        flowControl.account(token, waiting, sent + retransmitted);
        updateAru(token, window);
        boolean isAruUnchanged = OrfToken.aru(token, 0) == previousAru && OrfToken.aruAddr(token, 0) != 0;
        aruCount = isAruUnchanged ? aruCount + 1 : 0;
        gate.visited(nowNanos);
        failover.visited(OrfToken.aru(token, 0), aruCount, nowNanos);
        if (hasFailedToReceive(token)) { // this node must leave the ring (protocol rule T-12)
            RingContext.LOG.error("FAILED TO RECEIVE");
            states.failedToReceive();
            return;
        }
        boolean isRepairing = retransmitted > 0 || OrfToken.rtrEntries(token, 0) > 0;
        // The token is held back only on an idle ring, so stop holding it after sending a message. If so configured,
        // also stop when messages need retransmission (protocol rule T-13).
        if (sent > 0 || (isRepairing && context.settings.cancelTokenHoldOnRetransmit())) {
            hold.end();
        }
        boolean isComplete = !recovering && !isRepairing && window.aru() == OrfToken.seq(token, 0);
        parkIfPossible(token, isComplete, sent > 0, nowNanos);
        pass(token, recovering, retransmitted > 0, nowNanos);
    }

    /** Decides whether the token stays at this member after the visit (protocol rules Y-3, Y-10). */
    private void parkIfPossible(ByteBuffer token, boolean isComplete, boolean hasSent, long nowNanos) {
        boolean hasBacklog = sendQueues.isTokenWanted();
        if (parking.visited(isComplete, hasSent, hasBacklog, nowNanos)) {
            parked.park(timers.holdNanos(), flowControl.allowed(token, 0));
            context.lastToken.moveTo(TokenLocation.PARKED);
        } else if (!hasSent && !hasBacklog && !hold.isInEffect() && parking.mayLinger(nowNanos)) {
            parked.linger(flowControl.allowed(token, 0));
            context.lastToken.moveTo(TokenLocation.PARKED);
        }
        if (parking.isAgreed()) {
            hold.suspend();
            if (location() == TokenLocation.PARKED || parking.mayStayAway()) {
                timers.startMergeUnlessRunning(); // The ring is idle from now on (protocol rule M-1).
            }
        }
    }

    /**
     * Forwards the token and only then delivers messages, so that the next member does not have to wait while this node
     * processes them (protocol rules T-14 to T-16).
     */
    private void pass(ByteBuffer token, boolean recovering, boolean hasRetransmitted, long nowNanos) {
        tokenSeq = OrfToken.tokenSeq(token, 0);
        OrfToken.tokenSeq(token, 0, tokenSeq + 1);
        boolean install = recovering && recovery.visit(token);
        finish(token);
        if (install) {
            states.install();
            lastAru = context.start.messageSeq();
            if (!context.running) {
                return;
            }
        }
        boolean isHeldHere = hold.isInEffectHere();
        boolean isParkedHere = location() == TokenLocation.PARKED;
        if (isHeldHere) {
            boolean isResumable = !recovering && !hasRetransmitted;
            context.lastToken.moveTo(isResumable ? TokenLocation.HELD : TokenLocation.HELD_AFTER_REPAIR);
        } else if (!isParkedHere) {
            sendOrPace();
        }
        deliverIfOperational(); // including this node's own messages (protocol rule T-15)
        if (!context.running || states.is(RingState.GATHER)) {
            return;
        }
        timers.tokenSent(hold.isInEffect() || isParkedHere || parking.mayStayAway());
        if (isHeldHere) {
            timers.startHold();
        }
        if (isHeldHere || isParkedHere) {
            heartbeat.cancel();
        } else {
            heartbeat.tokenReceived();
        }
        if (nowNanos - trimmedNanos >= TRIM_NANOS) {
            trimmedNanos = nowNanos;
            trim();
        }
        visitEnded.run();
    }

    private void deliverIfOperational() {
        if (states.is(RingState.OPERATIONAL)) {
            delivery.deliverContiguous(context.ringWindow);
        }
    }

    /** Returns whether this node has sent messages with a parked token, and is about to deliver them. */
    public boolean isOwnDeliveryPending() {
        return ownDelivery.isScheduled();
    }

    private void finish(ByteBuffer token) {
        context.lastToken.finish(parking.writeTrailer(token), context.nodeId, context.newMembers.next(context.nodeId));
    }

    private TokenLocation location() {
        return context.lastToken.location();
    }

    /** Forwards the token. On a fast ring, it may first wait so that more messages share a frame. */
    private void sendOrPace() {
        int addedMessages = sendQueues.takeAddedCount();
        boolean mayDelay = states.is(RingState.OPERATIONAL) && context.newMembers.size() > 1 && !context.isLeaving;
        long delayNanos = mayDelay ? pace.delayNanos(addedMessages, sentBytes) : 0;
        if (delayNanos > 0) {
            context.lastToken.moveTo(TokenLocation.PACED);
            delayTimer.start(delayNanos);
        } else {
            sendToken();
        }
    }

    private void sendToken() {
        context.lastToken.send();
        long nowNanos = context.loop.nanoTime();
        context.statistics.tokenTimes.passed(nowNanos);
        pace.passed(nowNanos);
    }

    /**
     * Frees the messages that all members have had for a full token rotation, because no member will request them again
     * (protocol rule T-4).
     */
    private void release(int aru) {
        int receivedByAll = SequenceNumber.min(SequenceNumber.min(aru, lastAru), context.highDelivered);
        context.ringWindow.releaseThrough(receivedByAll);
    }

    /** Sends up to {@code allowed} queued messages and returns the number sent (protocol rule T-10). */
    private int send(ByteBuffer token, MessageWindow window, int allowed) {
        sentBytes = 0;
        int seq = OrfToken.seq(token, 0);
        int limit = window.lastReleased() + MessageWindow.MAX_MESSAGES - allowed - context.settings.windowSize();
        if (SequenceNumber.precedes(limit, seq)) {
            return 0;
        }
        // The memory limit does not apply in RECOVERY, which only resends messages that are already in memory.
        boolean isBounded = states.is(RingState.OPERATIONAL);
        long beganNanos = context.loop.nanoTime();
        long maxNanos = flowControl.sendingTimeNanos();
        int sent = 0;
        while (sent < allowed
                && (sent == 0 || context.loop.nanoTime() - beganNanos < maxNanos)
                && !(isBounded && window.memoryBytes() >= MAX_WINDOW_BYTES)
                && window.isInWindow(seq + 1)
                && !window.contains(seq + 1)) {
            DatagramFrame frame = nextFrame();
            if (frame == null) {
                break;
            }
            seq++;
            sent++;
            sentBytes += frame.length;
            byte encapsulated = states.is(RingState.RECOVERY) ? Header.ENCAPSULATED : Header.PLAIN;
            Mcast.put(frame.bytes, frame.start, encapsulated, context.nodeId, seq, thisSeqno++, context.ringId);
            if (frame.foreignSender != 0) {
                Header.nodeId(frame.bytes, frame.start, frame.foreignSender);
            }
            window.put(seq, frame); // Keep it for delivery and retransmission (protocol rule D-2).
            context.network.broadcast(frame.datagram(), false);
        }
        OrfToken.seq(token, 0, seq);
        context.statistics.count(RingCounter.MCAST_TX, sent);
        return sent;
    }

    private @Nullable DatagramFrame nextFrame() {
        return states.is(RingState.RECOVERY)
                ? recovery.queue().poll()
                : sendQueues.inUse().poll();
    }

    /**
     * Updates the token's aru, the sequence number up to which all members are known to have all messages (protocol
     * rule T-11).
     */
    private void updateAru(ByteBuffer token, MessageWindow window) {
        int aruAddr = OrfToken.aruAddr(token, 0);
        if (SequenceNumber.precedes(window.aru(), OrfToken.aru(token, 0))
                || aruAddr == context.nodeId
                || aruAddr == 0) {
            OrfToken.aru(token, 0, window.aru());
            OrfToken.aruAddr(token, 0, window.aru() == OrfToken.seq(token, 0) ? 0 : context.nodeId);
        }
    }

    /** Returns whether this node has lacked a message for more than fail_recv_const token visits (rule T-12). */
    private boolean hasFailedToReceive(ByteBuffer token) {
        return aruCount > context.settings.failReceiveConst()
                && OrfToken.aruAddr(token, 0) == context.nodeId
                && !failover.delaysFailedToReceive();
    }

    /** Handles a member's request for the held token. If this node is the representative, it forwards the token. */
    public void holdCancelReceived() {
        hold.tokenRequested();
        if (location().isInParkedVisit()) {
            releaseParkedOnRequest();
            return;
        }
        if (context.isRepresentative() && !states.is(RingState.GATHER)) {
            timers.stopHold();
            delayTimer.cancel();
            if (location() == TokenLocation.HELD) {
                resumeVisit();
            } else {
                timers.releaseToken();
            }
        }
        timers.retransmission().tokenRequested();
    }

    /**
     * Handles a member's request for a token that may be parked (protocol rules Y-4, Y-6).
     *
     * @param requesterTokenSeq the hop counter with which that member last forwarded the token
     * @param isRepeated whether the token is overdue at that member
     */
    public void requestReceived(int requesterTokenSeq, boolean isRepeated) {
        if (!states.is(RingState.OPERATIONAL) || !parking.requestReceived(requesterTokenSeq)) {
            return;
        }
        if (location().isInParkedVisit()) {
            releaseParkedOnRequest();
        } else if (hold.isInEffectHere()) { // The agreement has ended since the requester's last visit.
            holdCancelReceived();
        } else if (isRepeated && location() == TokenLocation.AWAY && parking.takeFirstRepetition()) {
            timers.retransmission().tokenMissed();
        }
    }

    /**
     * Asks the ring's representative again to forward the token, in case it is holding the token back. The first
     * request may have been lost. A Corosync representative may also have mistaken retransmitted tokens for an idle
     * ring (protocol rule T-18).
     */
    private void tokenRetransmitted() {
        if (!states.is(RingState.OPERATIONAL)) {
            return;
        }
        if (parking.isAgreed()) {
            parking.repeatRequest();
        } else if ((sendQueues.isTokenWanted() && hold.mayBeHeld())
                || timers.retransmission().mayNextBeDaemonRepresentative()) {
            hold.repeatRequest();
        }
    }

    /**
     * Sends the queued messages with the parked token. A slow stream of messages keeps the token, because a rotation
     * costs more than a message. A burst forwards it, so that more messages share each frame (protocol rule Y-9).
     */
    private void sendOrReleaseParked() {
        if (!location().isInParkedVisit()) {
            return;
        }
        boolean isBurst = sendQueues.takeAddedCount() >= TokenPacing.MIN_MESSAGES;
        if (sendParked()
                && !isBurst
                && parked.remaining() > 0
                && !sendQueues.isTokenWanted()
                && parking.mayDeferConfirmation(context.loop.nanoTime())) {
            parked.deferConfirmation();
        } else {
            parked.requested();
            forwardParked();
        }
    }

    private void releaseParkedOnRequest() {
        parked.requested();
        releaseParked();
    }

    private void releaseParked() {
        sendQueues.takeAddedCount();
        sendParked();
        forwardParked();
    }

    /** Sends as many queued messages as the parked token allows, and returns whether there were any (rule Y-5). */
    private boolean sendParked() {
        if (location() != TokenLocation.PARKED) {
            return false;
        }
        ByteBuffer token = context.lastToken.bytes();
        sendQueues.inUse().flush();
        int waiting = sendQueues.inUse().size();
        int sent = send(token, context.ringWindow, parked.remaining());
        if (sent > 0) {
            flowControl.account(token, waiting, parked.addSent(sent));
            updateAru(token, context.ringWindow);
            parking.sentWhileParked(context.loop.nanoTime());
            finish(token);
            // Transports write their packets in a task that is now queued. Waking the local clients would delay it.
            ownDelivery.schedule();
        }
        return sent > 0;
    }

    /**
     * Forwards the parked token. The token timeout keeps running from the token's arrival, so that an isolated holder
     * notices the loss no later than the other members do.
     */
    private void forwardParked() {
        boolean isUrgent = parked.isUrgent();
        boolean isFirstCopy = location() == TokenLocation.PARKED;
        endParkedVisit();
        timers.releaseToken();
        long nowNanos = context.loop.nanoTime();
        pace.passed(nowNanos);
        if (isUrgent && isFirstCopy) {
            timers.retransmission().tokenSent(nowNanos, false);
        }
    }

    private void endParkedVisit() {
        if (location().isInParkedVisit()) {
            parked.end();
            context.lastToken.moveTo(location().isSent() ? TokenLocation.AWAY : TokenLocation.VISITING);
        }
    }

    /**
     * Sends the messages that were queued while this node held the token, then forwards the token. The messages thus
     * need not wait for the token to return. The other members just see one long token visit (protocol rule H-4).
     */
    private void resumeVisit() {
        ByteBuffer token = context.lastToken.bytes();
        sendQueues.inUse().flush();
        int waiting = sendQueues.inUse().size();
        int sent = send(token, context.ringWindow, flowControl.allowed(token, waiting));
        if (sent > 0) {
            flowControl.account(token, waiting, sent);
            updateAru(token, context.ringWindow);
            hold.end();
        }
        timers.releaseToken();
        delivery.deliverContiguous(context.ringWindow);
    }

    /** Releases memory that has not been used since the previous call. */
    private void trim() {
        context.pool.trim();
        delivery.trim();
        if (hold.isInEffect() || (parking.isAgreed() && hold.wasIdleVisit())) {
            context.ringWindow.trim();
        }
    }
}
