package carousel.totem.internal.wire;

import java.nio.ByteBuffer;

/** The payload of one ring message, which packs several parts: whole messages or fragments (totem-wire 10). */
public final class PackedMessages {
    /** Offset of the version field, which is always 0. */
    public static final int VERSION_OFFSET = 0;
    /** Offset of the type field, which is always 0. */
    public static final int TYPE_OFFSET = 2;
    /** Offset of the field that marks the last part as continuing in the sender's next packet. */
    public static final int FRAGMENTED_OFFSET = 4;
    /** Offset of the field that marks the first part as a continuation of the sender's previous packet. */
    public static final int CONTINUATION_OFFSET = 5;
    /** Offset of the number of parts. */
    public static final int MSG_COUNT_OFFSET = 6;
    /** Offset of the first part's length. */
    public static final int MSG_LENS_OFFSET = 8;
    /** Size of a part's length field in bytes. */
    public static final int MSG_LEN_LENGTH = 2;

    private PackedMessages() {}

    /** Returns whether the header, lengths and parts fill exactly {@code length} bytes. */
    public static boolean isValid(ByteBuffer buffer, int at, int length) {
        if (length < MSG_LENS_OFFSET) {
            return false;
        }
        int count = messageCount(buffer, at);
        int expected = headerLength(count);
        if (count == 0 || length < expected) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            expected += messageLength(buffer, at, i);
        }
        return expected == length;
    }

    /** Returns the number of bytes before the first part. */
    public static int headerLength(int messageCount) {
        return MSG_LENS_OFFSET + MSG_LEN_LENGTH * messageCount;
    }

    /** Writes the header fields that precede the list of part lengths. */
    public static void put(ByteBuffer buffer, int at, int fragmented, int continuation, int messageCount) {
        buffer.putShort(at + VERSION_OFFSET, (short) 0);
        buffer.putShort(at + TYPE_OFFSET, (short) 0);
        buffer.put(at + FRAGMENTED_OFFSET, (byte) fragmented);
        buffer.put(at + CONTINUATION_OFFSET, (byte) continuation);
        buffer.putShort(at + MSG_COUNT_OFFSET, (short) messageCount);
    }

    /** Returns the fragment number of the last part, or 0 if that part ends its message. */
    public static int fragmented(ByteBuffer buffer, int at) {
        return Byte.toUnsignedInt(buffer.get(at + FRAGMENTED_OFFSET));
    }

    /** Returns the number of the fragment that the first part continues, or 0 if that part starts a message. */
    public static int continuation(ByteBuffer buffer, int at) {
        return Byte.toUnsignedInt(buffer.get(at + CONTINUATION_OFFSET));
    }

    public static int messageCount(ByteBuffer buffer, int at) {
        return Short.toUnsignedInt(buffer.getShort(at + MSG_COUNT_OFFSET));
    }

    /** Returns the length of a part in bytes. */
    public static int messageLength(ByteBuffer buffer, int at, int index) {
        return Short.toUnsignedInt(buffer.getShort(at + MSG_LENS_OFFSET + MSG_LEN_LENGTH * index));
    }

    public static void messageLength(ByteBuffer buffer, int at, int index, int length) {
        buffer.putShort(at + MSG_LENS_OFFSET + MSG_LEN_LENGTH * index, (short) length);
    }

    public static String describe(ByteBuffer buffer, int at) {
        StringBuilder text = new StringBuilder("packet fragmented ")
                .append(fragmented(buffer, at))
                .append(" continuation ")
                .append(continuation(buffer, at))
                .append(" parts");
        for (int i = 0; i < messageCount(buffer, at); i++) {
            text.append(' ').append(messageLength(buffer, at, i));
        }
        return text.toString();
    }
}
