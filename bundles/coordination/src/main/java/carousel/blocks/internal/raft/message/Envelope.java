package carousel.blocks.internal.raft.message;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message with its sender's cluster id and term. */
public record Envelope(ClusterId clusterId, long term, RaftMessage message) {
    /** The first byte, which tells these messages from those of other applications in the group. */
    private static final int MAGIC = 'R';

    private static final int VERSION = 1;
    private static final int FIXED_BYTES = 96;
    private static final List<RaftMessage.Type> TYPES = List.of(RaftMessage.Type.values());

    public ByteBuffer encode() {
        Encoder out = new Encoder(FIXED_BYTES + message.expectedBytes());
        clusterId.write(out.putByte(MAGIC).putByte(VERSION).putByte(TYPES.indexOf(message.type())));
        message.write(out.putLong(term));
        return out.toBuffer();
    }

    /** Returns the type of an encoded message, or null if it does not belong to this version of the protocol. */
    public static RaftMessage.@Nullable Type type(ByteBuffer bytes) {
        int at = bytes.position();
        if (bytes.remaining() < 3 || bytes.get(at) != MAGIC || bytes.get(at + 1) != VERSION) {
            return null;
        }
        int type = bytes.get(at + 2);
        return type >= 0 && type < TYPES.size() ? TYPES.get(type) : null;
    }

    /** Decodes a message. Returns null if it is malformed, because any client can join the group and send to it. */
    public static @Nullable Envelope decode(ByteBuffer bytes) {
        RaftMessage.Type type = type(bytes);
        if (type == null) {
            return null;
        }
        Decoder in = new Decoder(bytes.slice(bytes.position() + 3, bytes.remaining() - 3));
        try {
            return new Envelope(ClusterId.read(in), in.getLong(), RaftMessage.read(type, in));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null;
        }
    }
}
