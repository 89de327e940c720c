package carousel.satellite.link;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/**
 * Writes and reads {@link Frame.Messages}: consecutive short messages of one process to one group, which share their
 * header. With a {@link Frame.Delivered} for each, the headers could take more of a parent's budget than the data. Not
 * thread-safe.
 *
 * <pre>
 * u32 node, the header with the lengths of an empty message, then for each message: u16 length, the data
 * </pre>
 */
public final class MessageList {
    // The layout of an mcast message in the ring (totem-wire 12.2).
    private static final int MCAST_ID = RequestHeader.id(CpgWireFormat.SERVICE_ID, 3);
    private static final int SIZE_OFFSET = 8;
    private static final int DATA_LENGTH_OFFSET = 152;
    private static final int HEADER_BYTES = 184;

    private static final int PREFIX_BYTES = Integer.BYTES + HEADER_BYTES;

    /** Sharing the header of a longer message would save less than 5 % of its size. */
    static final int MAX_DATA_BYTES = 4096;

    private final ByteBuf frames;

    /** The index of the last frame that this object wrote, and of the byte after it. */
    private int start;

    private int end = -1;

    /** Creates a writer that appends to a buffer of frames. Other frames may be appended between its calls. */
    public MessageList(ByteBuf frames) {
        this.frames = frames;
    }

    /** Returns whether a little-endian cpg message is an application's message that this format can hold. */
    public static boolean canHold(ByteBuffer message) {
        int dataBytes = message.remaining() - HEADER_BYTES;
        return dataBytes >= 0
                && dataBytes <= MAX_DATA_BYTES
                && RequestHeader.id(message) == MCAST_ID
                && RequestHeader.size(message) == message.remaining()
                && message.getInt(message.position() + DATA_LENGTH_OFFSET) == dataBytes;
    }

    /** Adds a message for which {@link #canHold} is true. It extends the last frame if that has the same header. */
    public void add(int senderNodeId, ByteBuffer message) {
        int at = message.position();
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES).putInt(0, senderNodeId);
        setLengths(prefix.put(Integer.BYTES, message, at, HEADER_BYTES).slice(Integer.BYTES, HEADER_BYTES), 0);
        if (frames.writerIndex() != end
                || !prefix.equals(frames.nioBuffer(start + FrameCodec.LENGTH_BYTES + 1, PREFIX_BYTES))) {
            start = frames.writerIndex();
            frames.writeInt(0).writeByte(FrameCodec.MESSAGES).writeBytes(prefix);
        }
        int dataBytes = message.remaining() - HEADER_BYTES;
        frames.writeShort(dataBytes).writeBytes(message.slice(at + HEADER_BYTES, dataBytes));
        end = frames.writerIndex();
        frames.setInt(start, end - start - FrameCodec.LENGTH_BYTES);
    }

    private static ByteBuffer setLengths(ByteBuffer header, int dataBytes) {
        return header.order(ByteOrder.LITTLE_ENDIAN)
                .putInt(SIZE_OFFSET, HEADER_BYTES + dataBytes)
                .putInt(DATA_LENGTH_OFFSET, dataBytes);
    }

    /**
     * Returns the content of a received frame.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static ByteBuffer validated(ByteBuf in) {
        int at = in.readerIndex() + PREFIX_BYTES;
        while (at + Short.BYTES <= in.writerIndex()) {
            at += Short.BYTES + in.getUnsignedShort(at);
        }
        if (at != in.writerIndex()) {
            throw new IllegalArgumentException("a list of messages ends within its header or within a message");
        }
        return in.nioBuffer();
    }

    /** Restores the ring's messages, in their order. Each is valid only during the call of {@code action}. */
    public static void forEach(Frame.Messages messages, Consumer<Frame.Delivered> action) {
        ByteBuffer list = messages.list().slice();
        int senderNodeId = list.getInt(0);
        ByteBuffer message = ByteBuffer.allocate(list.limit()).put(0, list, Integer.BYTES, HEADER_BYTES);
        for (int at = PREFIX_BYTES; at < list.limit(); ) {
            int dataBytes = Short.toUnsignedInt(list.getShort(at));
            message.clear().limit(HEADER_BYTES + dataBytes).put(HEADER_BYTES, list, at + Short.BYTES, dataBytes);
            action.accept(new Frame.Delivered(senderNodeId, setLengths(message, dataBytes)));
            at += Short.BYTES + dataBytes;
        }
    }
}
