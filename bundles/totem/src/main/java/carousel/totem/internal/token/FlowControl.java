package carousel.totem.internal.token;

import carousel.totem.internal.RingContext;
import carousel.totem.internal.wire.OrfToken;
import java.nio.ByteBuffer;

/** Limits how many messages a member may send per token visit (F-1, F-2). All numbers are unsigned and may wrap. */
public final class FlowControl {
    private final RingContext context;
    /** Messages sent at the previous visit (Corosync's trc). */
    private int sentLastVisit;
    /** Queue length at the previous visit (Corosync's pbl). */
    private int previousBacklog;

    public FlowControl(RingContext context) {
        this.context = context;
    }

    /** Resets the state for a new ring (K-2.6). */
    public void reset() {
        sentLastVisit = 0;
        previousBacklog = 0;
    }

    /**
     * Returns how many messages this member may send at this visit (F-1). If more than window_size messages are in
     * flight, only max_messages applies, as in Corosync. Otherwise a single wrong count could stall the ring.
     *
     * @param queueLength the current queue length (Corosync's cbl)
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

    /** Updates the token's flow control count and backlog with this member's figures (F-2). */
    public void account(ByteBuffer token, int queueLength, int sentAndRetransmitted) {
        OrfToken.fcc(token, 0, OrfToken.fcc(token, 0) + sentAndRetransmitted - sentLastVisit);
        OrfToken.backlog(token, 0, OrfToken.backlog(token, 0) + queueLength - previousBacklog);
        sentLastVisit = sentAndRetransmitted;
        previousBacklog = queueLength;
    }
}
