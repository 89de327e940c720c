package carousel.totem.internal.token;

import static carousel.totem.internal.wire.ParkingTrailer.NO_HOLDER;

import carousel.api.totem.RingCounter;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.ParkingTrailer;
import carousel.totem.internal.wire.TokenRequest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether and where the token is parked, and requests it from there (totem-protocol 24). {@link ParkedVisit}
 * handles a token that is parked at this member.
 *
 * <p>The whole agreement travels in the token's {@link ParkingTrailer}, and is renewed in every rotation. The token
 * stops at a member only if every other member has last forwarded it with that member's name. So a member that needs
 * the token always knows whether to request it, and from which member.
 */
final class TokenParking {
    /** After a member has missed a message, every message is confirmed immediately for this long (rule Y-9). */
    private static final long LOSS_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RingContext context;
    private final SenderPattern pattern;
    private final ByteBuffer request =
            ByteBuffer.allocateDirect(TokenRequest.LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    // The trailer as it was received and, after the visit, as it is forwarded. No trailer is sent if willing is 0.
    private int willing;
    private int quiet;
    private int holder;

    /** The hop counter with which this member forwards, or has forwarded, the token. */
    private int forwardedTokenSeq;

    // These flags describe what has happened since the last visit.
    private boolean isRequested;
    private boolean hasRequested;
    private boolean hasRepeatedRequest;
    private boolean hasAnsweredRepetition;

    private boolean hasSeenLoss;
    private long lossNanos;

    TokenParking(RingContext context) {
        this.context = context;
        pattern = new SenderPattern(context.nodeId);
    }

    /** Ends the agreement, because the ring's token no longer circulates. */
    void reset() {
        dropTrailer();
        clearRequests();
        pattern.reset(context.loop.nanoTime());
    }

    /** Records a new message from another member. */
    void messageReceived(int sender) {
        if (context.isParkingEnabled) {
            pattern.sent(sender, context.loop.nanoTime());
        }
    }

    /** Reads the trailer of a new token. */
    void tokenReceived(ByteBuffer token, int at, int length, long nowNanos) {
        forwardedTokenSeq = OrfToken.tokenSeq(token, at) + 1;
        if (OrfToken.aruAddr(token, at) != 0 && !context.waitingForTransition && isInstalled()) {
            hasSeenLoss = true;
            lossNanos = nowNanos;
        }
        if (!ParkingTrailer.isPresent(token, at, length)) {
            dropTrailer();
            return;
        }
        willing = ParkingTrailer.willing(token, at);
        quiet = ParkingTrailer.quiet(token, at);
        holder = ParkingTrailer.holder(token, at);
        if (holder != NO_HOLDER && !context.newMembers.contains(holder)) {
            dropTrailer();
        }
    }

    /**
     * Updates the trailer at the end of a visit, and returns whether the token stays at this member (protocol rules
     * Y-1 to Y-3).
     *
     * @param isComplete whether this member has all messages of the ring, and no member requests a retransmission
     * @param hasSent whether this member has sent new messages during the visit
     * @param hasBacklog whether this member has more to send
     */
    boolean visited(boolean isComplete, boolean hasSent, boolean hasBacklog, long nowNanos) {
        boolean isQuiet = !hasSent && !hasBacklog && !hasRepeatedRequest;
        boolean isWantedElsewhere = isRequested;
        clearRequests();
        if (hasSent) {
            pattern.sent(context.nodeId, nowNanos);
        }
        if (!isComplete || !isWilling()) {
            dropTrailer();
            return false;
        }
        int size = context.newMembers.size();
        willing = Math.min(willing + 1, size);
        if (!isAgreed()) {
            name(NO_HOLDER);
            return false;
        }
        if (hasSent) {
            name(pattern.nextHolder());
        } else if (holder == NO_HOLDER) {
            name(size > 1 && pattern.isBusy(nowNanos) ? NO_HOLDER : context.nodeId);
        } else if (isQuiet) {
            boolean areOthersQuiet = quiet >= size - 1;
            quiet = Math.min(quiet + 1, size);
            return holder == context.nodeId && areOthersQuiet && !isWantedElsewhere;
        } else {
            quiet = 0;
        }
        return false;
    }

    /** Records that this member has sent messages with the token that is parked here. */
    void sentWhileParked(long nowNanos) {
        pattern.sent(context.nodeId, nowNanos);
        name(isAgreed() ? pattern.nextHolder() : NO_HOLDER);
    }

    /** Appends the trailer, if there is one, and returns the token's length. */
    int writeTrailer(ByteBuffer token) {
        if (willing == 0) {
            return OrfToken.length(OrfToken.rtrEntries(token, 0));
        }
        ParkingTrailer.put(token, 0, willing, quiet, holder);
        return ParkingTrailer.TOKEN_LENGTH;
    }

    /** Returns whether all members took part in parking during the last rotation (protocol rule Y-1). */
    boolean isAgreed() {
        return willing > 0 && willing >= context.newMembers.size();
    }

    /** Returns whether the parked token may stay here although this member has just sent with it (rule Y-9). */
    boolean mayDeferConfirmation(long nowNanos) {
        return holder == context.nodeId && isWilling() && pattern.isStreaming(nowNanos) && !isLossy(nowNanos);
    }

    /** Returns whether to delay an empty rotation of a ring that cannot park the token (protocol rule Y-10). */
    boolean mayLinger(long nowNanos) {
        return willing > 0
                && !isAgreed()
                && pattern.isStreaming(nowNanos)
                && pattern.isSoleSender(nowNanos)
                && !isLossy(nowNanos);
    }

    /** Returns whether the token may be parked before it returns, and this member has not requested it. */
    boolean mayStayAway() {
        if (holder == NO_HOLDER || holder == context.nodeId || hasRequested) {
            return false;
        }
        NodeSet members = context.newMembers;
        int hops = Math.floorMod(members.indexOf(holder) - members.indexOf(context.nodeId), members.size());
        return quiet + hops >= members.size();
    }

    /**
     * Requests the token from its holder if necessary (protocol rule Y-4). Returns true for the first request since the
     * last visit in a ring that may park the token.
     */
    boolean requestToken() {
        if (holder == NO_HOLDER || hasRequested) {
            return false;
        }
        if (mayStayAway()) {
            context.network.unicast(holder, buildRequest(false));
        }
        hasRequested = true;
        return true;
    }

    /**
     * Tells all members that the token is overdue (protocol rule Y-6). The request may have been lost, or the token may
     * have been lost by a member that believes it to be parked.
     */
    void repeatRequest() {
        if (holder == context.nodeId || hasRequested) {
            hasRepeatedRequest = true;
            context.network.broadcast(buildRequest(true), false);
        }
    }

    /** Records another member's request. Returns false if that member has had the token since it asked. */
    boolean requestReceived(int tokenSeq) {
        isRequested |= SequenceNumber.precedes(forwardedTokenSeq, tokenSeq);
        return SequenceNumber.precedes(forwardedTokenSeq - context.newMembers.size(), tokenSeq);
    }

    /** Returns true for the first repeated request since the last visit. */
    boolean takeFirstRepetition() {
        boolean isFirst = !hasAnsweredRepetition;
        hasAnsweredRepetition = true;
        return isFirst;
    }

    /** Synchronisation and leaving need a circulating token, so they keep Corosync's rules. */
    private boolean isWilling() {
        return context.isParkingEnabled
                && !context.waitingForTransition
                && !context.wantsTokenSteps
                && !context.isLeaving;
    }

    private boolean isInstalled() {
        return context.ringId.equals(context.installedRingId);
    }

    private boolean isLossy(long nowNanos) {
        return hasSeenLoss && SenderPattern.isWithin(LOSS_MEMORY_NANOS, lossNanos, nowNanos);
    }

    /** Names the holder. The token must then pass all other members before it can stop. */
    private void name(int nextHolder) {
        holder = nextHolder;
        quiet = 0;
    }

    private void dropTrailer() {
        willing = 0;
        name(NO_HOLDER);
    }

    private void clearRequests() {
        isRequested = false;
        hasRequested = false;
        hasRepeatedRequest = false;
        hasAnsweredRepetition = false;
    }

    private ByteBuffer buildRequest(boolean isRepeated) {
        TokenRequest.put(request, 0, context.nodeId, context.ringId, forwardedTokenSeq, isRepeated);
        context.statistics.count(RingCounter.TOKEN_HOLD_CANCEL_TX);
        return request;
    }
}
