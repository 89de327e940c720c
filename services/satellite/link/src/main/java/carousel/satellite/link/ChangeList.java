package carousel.satellite.link;

import carousel.api.cpg.Cpg;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.service.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/**
 * Writes and reads {@link Frame.Changes}: consecutive joins and leaves of one group, in 10 bytes each instead of the 177
 * of a {@link Frame.Delivered}. Not thread-safe.
 *
 * <pre>
 * u8 length of the name, the name, then for each change: u8 function, u8 reason, u32 node, u32 pid
 * </pre>
 */
public final class ChangeList {
    // The layout of a join or leave in the ring (totem-wire 12.2).
    private static final int NAME = CpgWireFormat.NAME_OFFSET + 8;
    private static final int REASON = 160;
    private static final int MESSAGE_BYTES = 168;

    private static final int ENTRY_BYTES = 10;

    private final ByteBuf frames;

    /** The index of the last frame that this object wrote, and of the byte after it. */
    private int start;

    private int end = -1;

    /** Creates a writer that appends to a buffer of frames. Other frames may be appended between its calls. */
    public ChangeList(ByteBuf frames) {
        this.frames = frames;
    }

    /** Returns whether a little-endian cpg message is a join or leave that this format can hold. */
    public static boolean canHold(ByteBuffer message) {
        if (message.remaining() != MESSAGE_BYTES) {
            return false;
        }
        int id = RequestHeader.id(message);
        return RequestHeader.service(id) == CpgWireFormat.SERVICE_ID
                && isChange(RequestHeader.function(id))
                && Integer.compareUnsigned(nameLength(message), Cpg.MAX_GROUP_NAME_BYTES) <= 0
                && message.getInt(message.position() + REASON) >>> Byte.SIZE == 0;
    }

    private static boolean isChange(int function) {
        return function == CpgWireFormat.PROCJOIN || function == CpgWireFormat.PROCLEAVE;
    }

    private static int nameLength(ByteBuffer message) {
        return message.getInt(message.position() + CpgWireFormat.NAME_OFFSET);
    }

    /** Adds a message for which {@link #canHold} is true. It extends the last frame if that is for the same group. */
    public void add(int senderNodeId, ByteBuffer message) {
        int at = message.position();
        ByteBuffer name = message.slice(at + NAME, nameLength(message));
        if (frames.writerIndex() != end || !name.equals(lastName())) {
            start = frames.writerIndex();
            frames.writeInt(0).writeByte(FrameCodec.CHANGES);
            frames.writeByte(name.remaining()).writeBytes(name);
        }
        frames.writeByte(RequestHeader.function(RequestHeader.id(message)))
                .writeByte(message.getInt(at + REASON))
                .writeInt(senderNodeId)
                .writeInt(message.getInt(at + CpgWireFormat.PROCESS_ID_OFFSET));
        end = frames.writerIndex();
        frames.setInt(start, end - start - FrameCodec.LENGTH_BYTES);
    }

    private ByteBuffer lastName() {
        int at = start + FrameCodec.LENGTH_BYTES + 1;
        return frames.nioBuffer(at + 1, frames.getUnsignedByte(at));
    }

    /**
     * Returns the content of a received frame.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static ByteBuffer validated(ByteBuf in) {
        int nameLength = in.getUnsignedByte(in.readerIndex());
        int first = in.readerIndex() + 1 + nameLength;
        int entryBytes = in.writerIndex() - first;
        if (nameLength > Cpg.MAX_GROUP_NAME_BYTES || entryBytes < 0 || entryBytes % ENTRY_BYTES != 0) {
            throw new IllegalArgumentException(
                    "a list of changes has a name of " + nameLength + " bytes and " + entryBytes + " further bytes");
        }
        for (int at = first; at < in.writerIndex(); at += ENTRY_BYTES) {
            if (!isChange(in.getByte(at))) {
                throw new IllegalArgumentException("a list of changes has the message type " + in.getByte(at));
            }
        }
        return in.nioBuffer();
    }

    /** Restores the ring's messages, in their order. Each is valid only during the call of {@code action}. */
    public static void forEach(Frame.Changes changes, Consumer<Frame.Delivered> action) {
        ByteBuffer list = changes.list().slice();
        int nameLength = Byte.toUnsignedInt(list.get(0));
        ByteBuffer message = ByteBuffer.allocate(MESSAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        message.putInt(CpgWireFormat.NAME_OFFSET, nameLength).put(NAME, list, 1, nameLength);
        list.position(1 + nameLength);
        while (list.hasRemaining()) {
            RequestHeader.put(message.clear(), RequestHeader.id(CpgWireFormat.SERVICE_ID, list.get()), MESSAGE_BYTES);
            message.putInt(REASON, Byte.toUnsignedInt(list.get()));
            int senderNodeId = list.getInt();
            action.accept(
                    new Frame.Delivered(senderNodeId, message.putInt(CpgWireFormat.PROCESS_ID_OFFSET, list.getInt())));
        }
    }
}
