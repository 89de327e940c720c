package carousel.totem.internal.membership;

import carousel.totem.internal.SequenceNumber;
import carousel.totem.internal.message.Frame;
import carousel.totem.internal.message.FramePool;
import carousel.totem.internal.message.FrameSize;
import carousel.totem.internal.message.MessageWindow;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Mcast;
import org.jspecify.annotations.Nullable;

/**
 * The old ring's messages that this node resends during recovery, in sequence order (protocol rule R-4). They stay in
 * the old ring's {@link MessageWindow} and are encapsulated one at a time, as flow control allows.
 */
public final class RecoveryQueue {
    private final FramePool pool;
    private @Nullable MessageWindow source;
    private int last;
    private int end;
    private int size;

    RecoveryQueue(FramePool pool) {
        this.pool = pool;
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
    public @Nullable Frame poll() {
        MessageWindow window = source;
        while (window != null && SequenceNumber.precedes(last, end)) {
            last++;
            Frame inner = window.get(last);
            if (inner != null && canEncapsulate(inner)) {
                size--;
                int length = Mcast.LENGTH + inner.length;
                Frame frame = pool.take(FrameSize.forDatagram(length));
                frame.start = 0;
                frame.length = length;
                frame.foreignSender = 0;
                frame.bytes.put(Mcast.LENGTH, inner.bytes, inner.start, inner.length);
                return frame;
            }
        }
        return null;
    }

    private static boolean canEncapsulate(@Nullable Frame inner) {
        return inner != null && Mcast.LENGTH + inner.length <= Header.MAX_DATAGRAM_BYTES;
    }
}
