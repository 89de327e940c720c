package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * A packet with user data: a whole message, or a fragment of one (knet-wire 1.3).
 *
 * <pre>
 * 6 seq (2) | 8 compress | 9 pad | 10 bcast | 11 frag_num | 12 frag_seq | 13 channel | 14 user data
 * </pre>
 */
public final class Data {
    public static final int SEQUENCE_OFFSET = 6;
    public static final int COMPRESS_OFFSET = 8;
    public static final int PAD_OFFSET = 9;
    public static final int BROADCAST_OFFSET = 10;
    public static final int FRAGMENT_COUNT_OFFSET = 11;
    public static final int FRAGMENT_NUMBER_OFFSET = 12;
    public static final int CHANNEL_OFFSET = 13;
    /** Bytes of the header; the user data follow. */
    public static final int HEADER_BYTES = 14;

    /** Maximum number of fragments per message. libknet 1.35 and later drop messages with more (knet-wire 3.5). */
    public static final int MAX_FRAGMENTS = 254;

    private Data() {}

    /** Validates the fields after the common header. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        if (Header.type(buffer, at) != Header.TYPE_DATA) {
            return PacketCheck.BAD_TYPE;
        }
        if (length <= HEADER_BYTES) {
            return PacketCheck.NO_DATA;
        }
        int count = fragmentCount(buffer, at);
        if (count > MAX_FRAGMENTS) {
            return PacketCheck.TOO_MANY_FRAGMENTS;
        }
        int number = fragmentNumber(buffer, at);
        return isFragment(buffer, at) && (number == 0 || number > count)
                ? PacketCheck.BAD_FRAGMENT_NUMBER
                : PacketCheck.ACCEPTED;
    }

    /**
     * Writes the whole header.
     *
     * @param fragmentNumber 0 for an unfragmented message, otherwise 1 to {@code fragmentCount}
     */
    public static void put(
            ByteBuffer buffer,
            int at,
            int node,
            int sequence,
            int compressModel,
            boolean broadcast,
            int fragmentCount,
            int fragmentNumber,
            int channel) {
        Header.put(buffer, at, Header.TYPE_DATA, node);
        buffer.putShort(at + SEQUENCE_OFFSET, (short) sequence);
        buffer.put(at + COMPRESS_OFFSET, (byte) compressModel);
        buffer.put(at + PAD_OFFSET, (byte) 0);
        buffer.put(at + BROADCAST_OFFSET, (byte) (broadcast ? 1 : 0));
        buffer.put(at + FRAGMENT_COUNT_OFFSET, (byte) fragmentCount);
        buffer.put(at + FRAGMENT_NUMBER_OFFSET, (byte) fragmentNumber);
        buffer.put(at + CHANNEL_OFFSET, (byte) channel);
    }

    /** Returns the message's sequence number, which starts at 1 and wraps around. */
    public static int sequence(ByteBuffer buffer, int at) {
        return Header.unsignedShort(buffer, at + SEQUENCE_OFFSET);
    }

    /** Returns the compression model, or 0 if the message is not compressed. */
    public static int compressModel(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + COMPRESS_OFFSET);
    }

    /** Returns whether the message was sent to all hosts. */
    public static boolean isBroadcast(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + BROADCAST_OFFSET) != 0;
    }

    /** Returns the number of fragments in the message. 0 means the same as 1 (knet-wire 3.5). */
    public static int fragmentCount(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + FRAGMENT_COUNT_OFFSET);
    }

    /** Returns this fragment's position in the message, starting at 1. */
    public static int fragmentNumber(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + FRAGMENT_NUMBER_OFFSET);
    }

    /** Returns whether the packet is one of several fragments. */
    public static boolean isFragment(ByteBuffer buffer, int at) {
        return fragmentCount(buffer, at) > 1;
    }

    /** Returns the channel. It is signed, as in libknet. */
    public static int channel(ByteBuffer buffer, int at) {
        return buffer.get(at + CHANNEL_OFFSET);
    }
}
