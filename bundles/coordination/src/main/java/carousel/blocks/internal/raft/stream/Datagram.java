package carousel.blocks.internal.raft.stream;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One datagram between two members. It confirms the opposite stream, so that a reply needs no separate confirmation.
 *
 * @param sender the sender's process number
 * @param recipient the recipient's process number. A later process with the same address ignores the datagram
 * @param segment the place of the payload in the sender's stream, or null if the payload is one whole message that is
 *     not retransmitted, or is empty
 */
record Datagram(
        long sender,
        long recipient,
        Receipt receipt,
        @Nullable Segment segment,
        ByteBuffer payload) {
    private static final int VERSION = 1;
    private static final int MAX_FIXED_BYTES = 64;

    /** The bytes of a stream from {@code start} up to, but not including, {@code end}. */
    record Range(long start, long end) {}

    /**
     * Confirms the bytes of a stream.
     *
     * @param offset all bytes before this one have arrived
     * @param isForgotten whether the recipient lacks bytes that it had confirmed earlier, so the stream must start again
     * @param gaps missing bytes that precede bytes which have arrived
     */
    record Receipt(int stream, long offset, boolean isForgotten, List<Range> gaps) {}

    /**
     * Places a payload in a stream.
     *
     * @param stream rises with each stream that the sending process starts
     * @param confirmedOffset the sender has discarded the bytes before this one
     * @param needsReceipt whether the sender's window is filling up, so the receipt must not wait for a reply
     */
    record Segment(int stream, long confirmedOffset, long offset, boolean needsReceipt) {
        Segment {
            if (offset < 0) {
                throw new IllegalArgumentException("The offset of a segment is negative.");
            }
        }
    }

    ByteBuffer encode() {
        Encoder out = new Encoder(MAX_FIXED_BYTES + 16 * receipt.gaps().size() + payload.remaining())
                .putByte(VERSION)
                .putLong(sender)
                .putLong(recipient)
                .putInt(receipt.stream())
                .putLong(receipt.offset())
                .putBoolean(receipt.isForgotten())
                .putList(receipt.gaps(), (gap, to) -> to.putLong(gap.start()).putLong(gap.end()))
                .putBoolean(segment != null);
        if (segment != null) {
            out.putInt(segment.stream())
                    .putLong(segment.confirmedOffset())
                    .putLong(segment.offset())
                    .putBoolean(segment.needsReceipt());
        }
        return out.putBytes(payload).toBuffer();
    }

    /** Decodes a datagram. Returns null if it is malformed or has another version. */
    static @Nullable Datagram decode(ByteBuffer bytes) {
        Decoder in = new Decoder(bytes);
        try {
            return in.getByte() != VERSION
                    ? null
                    : new Datagram(
                            in.getLong(),
                            in.getLong(),
                            new Receipt(
                                    in.getInt(),
                                    in.getLong(),
                                    in.getBoolean(),
                                    in.getList(from -> new Range(from.getLong(), from.getLong()))),
                            in.getBoolean()
                                    ? new Segment(in.getInt(), in.getLong(), in.getLong(), in.getBoolean())
                                    : null,
                            in.getBuffer());
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null;
        }
    }
}
