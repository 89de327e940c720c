package carousel.totem.internal.membership;

import carousel.api.totem.RingId;
import carousel.totem.internal.RingContext;
import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.message.DatagramFrame;
import carousel.totem.internal.message.FrameSize;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.wire.Datagram;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.MessageType;
import carousel.totem.internal.wire.RingIdField;
import carousel.totem.internal.wire.ValidationResult;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The old ring's messages that this node resends during recovery, in sequence order (protocol rule R-4). They stay in
 * the old ring's {@link MessageWindow} and are encapsulated one at a time, as flow control allows.
 *
 * <p>A message that another member has already resent is skipped. Otherwise every member would resend it, and recovery
 * would take time in proportion to the size of the ring.
 */
public final class RecoveryQueue {
    private final RingContext context;

    /** The messages that another member has resent. Bit N stands for the sequence number {@code end - N}. */
    private final BitSet resent = new BitSet();

    /** The last message of the new ring that is accounted for in {@link #resent}. */
    private int inspectedSeq;

    private @Nullable MessageWindow source;
    private int last;
    private int end;
    private int size;

    RecoveryQueue(RingContext context) {
        this.context = context;
    }

    public int size() {
        return size;
    }

    void clear() {
        source = null;
        size = 0;
    }

    /** Queues the messages that the window has in the range (low, high]. */
    void begin(MessageWindow window, int low, int high) {
        source = window;
        last = SequenceNumber.precedes(low, window.lastReleased()) ? window.lastReleased() : low;
        end = high;
        resent.clear();
        inspectedSeq = context.recoveryWindow.aru();
        size = 0;
        for (int seq = last; SequenceNumber.precedes(seq, high); seq++) {
            if (canEncapsulate(window.get(seq + 1))) {
                size++;
            }
        }
    }

    /**
     * Returns a copy of the next message with space for the encapsulating header before it, or null if the queue is
     * empty.
     */
    public @Nullable DatagramFrame poll() {
        MessageWindow window = source;
        if (window != null) {
            markResent();
        }
        while (window != null && SequenceNumber.precedes(last, end)) {
            last++;
            DatagramFrame inner = window.get(last);
            if (inner != null && canEncapsulate(inner)) {
                size--;
                if (resent.get(end - last)) {
                    continue;
                }
                int length = Mcast.LENGTH + inner.length;
                DatagramFrame frame = context.pool.take(FrameSize.forDatagram(length));
                frame.start = 0;
                frame.length = length;
                frame.foreignSender = 0;
                frame.bytes.put(Mcast.LENGTH, inner.bytes, inner.start, inner.length);
                return frame;
            }
        }
        return null;
    }

    private void markResent() {
        MessageWindow recovered = context.recoveryWindow;
        while (SequenceNumber.precedes(inspectedSeq, recovered.aru())) {
            inspectedSeq++;
            DatagramFrame outer = recovered.get(inspectedSeq);
            if (outer != null && carriesOldMessage(outer, context.installedRingId)) {
                int seq = Mcast.seq(outer.bytes, outer.start + Mcast.LENGTH);
                int index = end - seq;
                if (index >= 0 && index < end - last) {
                    resent.set(index);
                }
            }
        }
    }

    /** Returns whether a message of the new ring encapsulates a valid message of the given ring. */
    static boolean carriesOldMessage(DatagramFrame outer, RingId oldRing) {
        int at = outer.start + Mcast.LENGTH;
        return Header.encapsulated(outer.bytes, outer.start) == Header.ENCAPSULATED
                && Datagram.validate(outer.bytes, at, outer.length - Mcast.LENGTH) == ValidationResult.ACCEPTED
                && Header.type(outer.bytes, at) == MessageType.MCAST
                && Header.encapsulated(outer.bytes, at) == Header.PLAIN
                && RingIdField.matches(outer.bytes, at + Mcast.RING_OFFSET, oldRing);
    }

    private static boolean canEncapsulate(@Nullable DatagramFrame inner) {
        return inner != null && Mcast.LENGTH + inner.length <= Header.MAX_DATAGRAM_BYTES;
    }
}
