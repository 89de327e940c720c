package carousel.totem.internal.token;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.log.Priority;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingState;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.failover.Failover;
import carousel.totem.internal.wire.MergeDetect;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/** The timers for token loss, token retransmission, the token warning, the token hold and merge detection. */
public final class TokenTimers {
    private static final int PERCENT = 100;

    private final RingContext context;
    private final RingTransitions states;
    private final Failover failover;
    private final LoopTimer token;
    private final TokenRetransmission retransmission;
    private final LoopTimer warning;
    private final LoopTimer hold;
    private final LoopTimer merge;
    private final ByteBuffer mergeDetect =
            ByteBuffer.allocateDirect(MergeDetect.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private long tokenSeenNanos;

    /** Creates the timers. {@code retransmitted} runs after each adaptive retransmission of the token. */
    TokenTimers(RingContext context, RingTransitions states, Failover failover, Runnable retransmitted) {
        this.context = context;
        this.states = states;
        this.failover = failover;
        token = context.newTimer(states::tokenLost);
        retransmission = new TokenRetransmission(context, failover, retransmitted);
        warning = context.newTimer(this::warn);
        hold = context.newTimer(this::releaseToken);
        merge = context.newTimer(this::detectMerge);
    }

    /**
     * Restarts the loss, retransmit and warning timers after this node has sent the token or begun to hold it (protocol
     * rule T-15).
     */
    public void tokenSent(boolean isHeld) {
        startLossTimers();
        retransmission.tokenSent(tokenSeenNanos, isHeld);
        failover.tokenSent();
    }

    /** Restarts the loss, retransmit and warning timers after a commit token was sent. */
    void commitTokenSent() {
        startLossTimers();
        retransmission.commitTokenSent(tokenSeenNanos);
    }

    private void startLossTimers() {
        context.start(token, context.settings.tokenMillis());
        tokenSeenNanos = context.loop.nanoTime();
        startWarning();
    }

    TokenRetransmission retransmission() {
        return retransmission;
    }

    /** Starts the token loss timer while this node waits for another node's commit token (protocol rule G-5). */
    public void awaitToken() {
        context.start(token, context.settings.tokenMillis());
    }

    void cancelAll() {
        token.cancel();
        retransmission.cancel();
        warning.cancel();
        hold.cancel();
        merge.cancel();
    }

    /**
     * Starts the timer for holding the token of an idle ring. When it expires, the token makes one rotation (protocol
     * rule H-1).
     */
    void startHold() {
        hold.start(holdNanos());
    }

    /** Returns how long a member may hold or park the token before the others would consider it late. */
    long holdNanos() {
        return failover.holdNanos(retransmission.rotationNanos());
    }

    void stopHold() {
        hold.cancel();
    }

    void startMergeUnlessRunning() {
        if (context.isRepresentative() && !merge.isRunning() && mayOtherRingsExist()) {
            context.start(merge, context.settings.mergeMillis());
        }
    }

    /**
     * Returns false if a merge detect would reach only members. The link layer sends to the configured nodes, whereas IP
     * multicast can also reach others (protocol rule M-4).
     */
    private boolean mayOtherRingsExist() {
        return !context.isParkingEnabled
                || context.configuredNodes.isEmpty()
                || !context.newMembers.containsAll(context.configuredNodes)
                || context.network.connectivity().equals(Connectivity.NONE);
    }

    void cancelMerge() {
        merge.cancel();
    }

    /** Sends the token that this node holds, or a duplicate if it has already been sent. */
    void releaseToken() {
        if (!context.lastToken.location().isSent()) {
            failover.tokenSent();
        }
        context.lastToken.send();
    }

    private void warn() {
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(context.loop.nanoTime() - tokenSeenNanos);
        RingContext.PROBLEM_LOG.info(Priority.NOTICE, "Token has not been received in {} ms ", silentMillis);
        startWarning();
    }

    private void startWarning() {
        int percent = context.settings.tokenWarningPercent();
        if (percent > 0) {
            context.start(warning, context.settings.tokenMillis() * percent / PERCENT);
        } else {
            warning.cancel();
        }
    }

    /** Announces this idle ring to other rings. Only the ring's representative does this (protocol rule M-1). */
    private void detectMerge() {
        if (states.is(RingState.OPERATIONAL) && context.isRepresentative() && !failover.isStayingOut()) {
            MergeDetect.put(mergeDetect, 0, context.nodeId, context.ringId);
            context.statistics.count(RingCounter.MEMB_MERGE_DETECT_TX);
            context.network.broadcast(mergeDetect, false);
        }
    }
}
