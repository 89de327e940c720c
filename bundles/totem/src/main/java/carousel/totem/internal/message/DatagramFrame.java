package carousel.totem.internal.message;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A pooled buffer that holds one datagram. The same buffer is used to build or receive the datagram, to retransmit it
 * and to deliver it. A frame has one owner at a time.
 */
public final class DatagramFrame {
    /** The frame's memory. Use only absolute gets and puts, so that position and limit never change. */
    public final ByteBuffer bytes;

    public final FrameSize size;
    private final ByteBuffer wire;
    private final ByteBuffer view;
    /** Where the datagram begins in {@link #bytes}. */
    public int start;

    public int length;
    /** The node outside the ring on whose behalf the message is sent, or 0 for this node's own messages. */
    public int foreignSender;

    DatagramFrame(FrameSize size) {
        this.size = size;
        bytes = ByteBuffer.allocateDirect(size.capacity()).order(ByteOrder.LITTLE_ENDIAN);
        wire = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        view = bytes.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the datagram as a buffer that is ready to send. */
    public ByteBuffer datagram() {
        return wire.limit(start + length).position(start);
    }

    /** Returns a read-only range of {@link #bytes} for the listener. It is valid until the next call. */
    ByteBuffer view(int at, int bytesInView) {
        return view.order(ByteOrder.LITTLE_ENDIAN).limit(at + bytesInView).position(at);
    }
}
