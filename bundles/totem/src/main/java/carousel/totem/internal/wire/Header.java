package carousel.totem.internal.wire;

import java.nio.ByteBuffer;

/** The common header of every datagram (totem-wire 2). */
public final class Header {
    /** First field of a datagram, as a little-endian number. */
    public static final short MAGIC = (short) 0xC070;

    public static final byte VERSION = 3;
    /** Value of {@link #encapsulated} for a message of an old ring inside a message of the new one. */
    public static final byte ENCAPSULATED = 1;
    /** Value of {@link #encapsulated} for a plain message. */
    public static final byte PLAIN = 2;

    public static final int MAGIC_OFFSET = 0;
    public static final int VERSION_OFFSET = 2;
    public static final int TYPE_OFFSET = 3;
    public static final int ENCAPSULATED_OFFSET = 4;
    /** Offset of the sender. */
    public static final int NODE_ID_OFFSET = 5;

    public static final int TARGET_OFFSET = 9;
    public static final int LENGTH = 13;

    public static final int MAX_DATAGRAM_BYTES = 65_536;
    /** The maximum number of nodes in a join message's list or in a commit token. */
    public static final int MAX_MEMBERS = 384;

    private Header() {}

    /** Validates only the common header. */
    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        if (length < LENGTH) {
            return ValidationResult.TOO_SHORT;
        }
        short magic = buffer.getShort(at + MAGIC_OFFSET);
        if (magic != MAGIC) {
            return magic == Short.reverseBytes(MAGIC)
                    ? ValidationResult.SWAPPED_BYTE_ORDER
                    : ValidationResult.BAD_MAGIC;
        }
        if (buffer.get(at + VERSION_OFFSET) != VERSION) {
            return ValidationResult.BAD_VERSION;
        }
        byte type = buffer.get(at + TYPE_OFFSET);
        return type < 0 || type >= MessageType.count() ? ValidationResult.BAD_TYPE : ValidationResult.ACCEPTED;
    }

    public static void put(ByteBuffer buffer, int at, MessageType type, byte encapsulated, int nodeId, int target) {
        buffer.putShort(at + MAGIC_OFFSET, MAGIC);
        buffer.put(at + VERSION_OFFSET, VERSION);
        buffer.put(at + TYPE_OFFSET, type.number());
        buffer.put(at + ENCAPSULATED_OFFSET, encapsulated);
        buffer.putInt(at + NODE_ID_OFFSET, nodeId);
        buffer.putInt(at + TARGET_OFFSET, target);
    }

    /** Returns the type. The header must be valid. */
    public static MessageType type(ByteBuffer buffer, int at) {
        return MessageType.of(buffer.get(at + TYPE_OFFSET));
    }

    /** Returns {@link #ENCAPSULATED} or {@link #PLAIN} for a multicast message, and 0 for other message types. */
    public static byte encapsulated(ByteBuffer buffer, int at) {
        return buffer.get(at + ENCAPSULATED_OFFSET);
    }

    /**
     * Returns the id of the sending node. It is 0 in a leave message. If a message is sent on behalf of a node outside
     * the ring, it is that node's id.
     */
    public static int nodeId(ByteBuffer buffer, int at) {
        return buffer.getInt(at + NODE_ID_OFFSET);
    }

    public static void nodeId(ByteBuffer buffer, int at, int nodeId) {
        buffer.putInt(at + NODE_ID_OFFSET, nodeId);
    }

    /** Returns the target node, or 0 for all nodes. */
    public static int target(ByteBuffer buffer, int at) {
        return buffer.getInt(at + TARGET_OFFSET);
    }

    public static void target(ByteBuffer buffer, int at, int target) {
        buffer.putInt(at + TARGET_OFFSET, target);
    }
}
