package carousel.totem.internal.token;

import carousel.api.internal.log.Priority;
import carousel.api.totem.RingCounter;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;

/**
 * Processes the token's retransmit list: resends the messages that other members request, and adds requests for those
 * that this node lacks (protocol rules T-8, T-9).
 */
final class RetransmitList {
    private static final int URGENT_MISS_COUNT = 2;

    private final RingContext context;

    RetransmitList(RingContext context) {
        this.context = context;
    }

    /**
     * Retransmits the requested messages that this node has, up to {@code allowed}, and returns their number.
     *
     * @param keepsOldest whether the next member should retransmit the oldest missing message too (protocol rule U-12)
     */
    int serve(ByteBuffer token, MessageWindow window, int allowed, boolean keepsOldest) {
        int entries = OrfToken.rtrEntries(token, 0);
        if (entries == 0) {
            return 0;
        }
        if (RingContext.LOG.isInfoEnabled()) {
            log(token, entries);
        }
        int sent = 0;
        int kept = 0;
        for (int i = 0; i < entries; i++) {
            int seq = OrfToken.rtrSeq(token, 0, i);
            boolean isOfThisRing = RingIdField.matches(token, OrfToken.rtrItem(0, i), context.ringId);
            if (isOfThisRing && !SequenceNumber.precedes(window.lastReleased(), seq)) {
                continue; // All members have the message, and none could ever serve the request once it is released.
            }
            DatagramFrame frame = sent < allowed && isOfThisRing ? window.get(seq) : null;
            if (frame != null) {
                context.network.broadcast(frame.datagram(), false);
                sent++;
            }
            if (frame == null || (keepsOldest && seq == OrfToken.aru(token, 0) + 1)) {
                if (kept != i) {
                    token.put(OrfToken.rtrItem(0, kept), token, OrfToken.rtrItem(0, i), OrfToken.RTR_ITEM_LENGTH);
                }
                kept++;
            }
        }
        OrfToken.rtrEntries(token, 0, kept);
        context.statistics.count(RingCounter.MCAST_RETX, sent);
        return sent;
    }

    /**
     * Requests the retransmission of messages that have been missing for miss_count_const token visits.
     *
     * @param isUrgent whether two visits are enough, because a ring change waits for the messages (protocol rule U-11)
     */
    void request(ByteBuffer token, MessageWindow window, boolean isUrgent) {
        int missCount = context.settings.missCountConst();
        int requiredMisses = isUrgent ? Math.min(missCount, URGENT_MISS_COUNT) : missCount;
        int entries = OrfToken.rtrEntries(token, 0);
        int last = OrfToken.seq(token, 0);
        for (int seq = window.aru() + 1;
                entries < OrfToken.MAX_RTR_ENTRIES && !SequenceNumber.precedes(last, seq) && window.isInWindow(seq);
                seq++) {
            if (!window.contains(seq) && window.countMiss(seq) >= requiredMisses && !isListed(token, entries, seq)) {
                OrfToken.putRtr(token, 0, entries, context.ringId, seq);
                entries++;
            }
        }
        OrfToken.rtrEntries(token, 0, entries);
    }

    private boolean isListed(ByteBuffer token, int entries, int seq) {
        for (int i = 0; i < entries; i++) {
            if (OrfToken.rtrSeq(token, 0, i) == seq
                    && RingIdField.matches(token, OrfToken.rtrItem(0, i), context.ringId)) {
                return true;
            }
        }
        return false;
    }

    private static void log(ByteBuffer token, int entries) {
        StringBuilder list = new StringBuilder();
        for (int i = 0; i < entries; i++) {
            list.append(Integer.toHexString(OrfToken.rtrSeq(token, 0, i))).append(' ');
        }
        RingContext.LOG.info(Priority.NOTICE, "Retransmit List: {}", list);
    }
}
