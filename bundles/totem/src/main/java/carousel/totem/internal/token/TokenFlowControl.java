package carousel.totem.internal.token;

import carousel.totem.internal.RingContext;
import carousel.totem.internal.wire.OrfToken;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many messages a member may send per token visit (protocol rules F-1 to F-3). The token's counts are
 * unsigned and may wrap.
 */
public final class TokenFlowControl {
    /** All members together may send for one part in this many of the token timeout. Receiving takes time, too. */
    private static final int SENDING_SHARE = 8;

    private final RingContext context;
    /** The number of messages sent at the previous token visit (Corosync's my_trc). */
    private int sentLastVisit;
    /** The length of the send queue at the previous token visit (Corosync's my_pbl). */
    private int previousBacklog;

    public TokenFlowControl(RingContext context) {
        this.context = context;
    }

    /** Resets the state for a new ring (protocol rule K-2.6). */
    public void reset() {
        sentLastVisit = 0;
        previousBacklog = 0;
    }

    /**
     * Returns how many messages this member may send at this token visit (protocol rule F-1). If the token's flow
     * control count exceeds window_size, the window is ignored and max_messages is the limit, as in Corosync. Otherwise
     * one wrong count could stall the ring.
     *
     * @param queueLength the current length of the send queue (Corosync's my_cbl)
     */
    public int allowed(ByteBuffer token, int queueLength) {
        int windowSize = context.settings.windowSize();
        int maxMessages = context.settings.maxMessages();
        int windowLeft = windowSize - OrfToken.fcc(token, 0);
        int allowed = Integer.compareUnsigned(windowLeft, maxMessages) < 0 ? windowLeft : maxMessages;
        int demand = OrfToken.backlog(token, 0) + queueLength - previousBacklog;
        if (demand != 0) {
            int share = Integer.divideUnsigned(windowSize * previousBacklog, demand);
            if (share != 0 && Integer.compareUnsigned(share, allowed) < 0) {
                allowed = share;
            }
        }
        return allowed;
    }

    /**
     * Returns how long this member may spend sending new messages at one token visit (protocol rule F-3). F-1 counts
     * only messages, and a busy host may be unable to encrypt that many within the token timeout.
     */
    public long sendingTimeNanos() {
        return TimeUnit.MILLISECONDS.toNanos(context.settings.tokenMillis())
                / (SENDING_SHARE * (long) context.newMembers.size());
    }

    /** Updates the token's flow control count and backlog with this member's figures (protocol rule F-2). */
    public void account(ByteBuffer token, int queueLength, int sentAndRetransmitted) {
        OrfToken.fcc(token, 0, OrfToken.fcc(token, 0) + sentAndRetransmitted - sentLastVisit);
        OrfToken.backlog(token, 0, OrfToken.backlog(token, 0) + queueLength - previousBacklog);
        sentLastVisit = sentAndRetransmitted;
        previousBacklog = queueLength;
    }
}
