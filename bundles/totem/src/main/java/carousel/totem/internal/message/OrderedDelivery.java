package carousel.totem.internal.message;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.wire.Mcast;

/** Delivers the messages of a ring in sequence order (protocol rule D-3). */
public final class OrderedDelivery {
    private final RingContext context;
    private final MessageUnpacker unpacker;

    public OrderedDelivery(RingContext context) {
        this.context = context;
        unpacker = new MessageUnpacker(context);
    }

    /** Delivers the received messages in order, up to the first missing one. */
    public void deliverContiguous(MessageWindow window) {
        while (context.running && context.highDelivered != window.aru()) {
            int seq = context.highDelivered + 1;
            DatagramFrame frame = window.get(seq);
            if (frame == null) {
                throw new IllegalStateException(
                        "message " + Integer.toUnsignedString(seq) + " to be delivered is gone: " + window);
            }
            deliver(seq, frame);
        }
    }

    /**
     * Delivers the remaining messages of the old ring. Skips missing messages, and messages from nodes that are not in
     * {@code originators} (protocol rule I-5).
     */
    public void deliverAfterGaps(MessageWindow window, NodeSet originators) {
        while (context.running && SequenceNumber.precedes(context.highDelivered, window.highSeq())) {
            int seq = context.highDelivered + 1;
            DatagramFrame frame = window.get(seq);
            if (frame != null && originators.contains(Mcast.systemFrom(frame.bytes, frame.start))) {
                deliver(seq, frame);
            } else {
                context.highDelivered = seq;
            }
        }
    }

    /** Discards the partly reassembled messages of a node that has left (protocol rule D-5). */
    public void forget(int nodeId) {
        unpacker.forget(nodeId);
    }

    public void trim() {
        unpacker.trim();
    }

    private void deliver(int seq, DatagramFrame frame) {
        context.highDelivered = seq;
        context.statistics.messagesDelivered++;
        unpacker.unpack(frame);
    }
}
