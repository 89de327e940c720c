package carousel.knet.internal.wire;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.knet.PeerKind;
import java.nio.ByteBuffer;

/**
 * A ping, or the pong that answers it (knet-wire 1.4).
 *
 * <pre>
 * 6 link | 7 time (16) | 23 seq (2) | 25 timed
 * </pre>
 *
 * <p>The protocol treats the time as opaque to all but the sender of the ping. Carousel writes it as libknet does on a
 * little-endian machine: the seconds and nanoseconds of a monotonic clock, eight bytes each. The upper four bytes of
 * the nanoseconds are unused, and Carousel puts a mark there by which its nodes recognise each other.
 */
public final class Ping {
    /** Offset of the seconds of the sender's timestamp. */
    public static final int TIME_OFFSET = 7;
    /** Offset of the nanoseconds of the sender's timestamp. */
    public static final int TIME_NANOS_OFFSET = TIME_OFFSET + Long.BYTES;

    public static final int MARK_OFFSET = TIME_NANOS_OFFSET + Integer.BYTES;
    public static final int SEQUENCE_OFFSET = 23;
    /** Offset of the flag that marks a timed ping (a heartbeat). */
    public static final int TIMED_OFFSET = 25;
    /** Length of a ping or pong in bytes. */
    public static final int LENGTH = 26;

    /** Length of a pong that carries the data of a {@link HeartbeatUser}. */
    public static final int LENGTH_WITH_DATA = LENGTH + HeartbeatUser.DATA_BYTES;

    private static final int CAROUSEL_MARK = 'C' << 24 | 'r' << 16 | 's' << 8 | 'l';

    /**
     * Offset of the byte that announces the sender's support for connectivity reports and relaying. It is the highest
     * byte of the timestamp's seconds, and {@link #nanoTime} ignores it.
     */
    private static final int LEVEL_OFFSET = TIME_OFFSET + Long.BYTES - 1;

    private static final byte LEVEL = 1;

    /** The level of a node that also attaches data to its pongs, and accepts such pongs (knet-connectivity 10). */
    private static final byte PONG_DATA_LEVEL = 2;

    /** The bit that a responder sets in a pong to show that it sends connectivity reports and relays packets. */
    private static final int CAPABLE_RESPONDER = 0x40;

    private static final int MAX_BACKLOG_MILLIS = 0xffff;
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private Ping() {}

    /** Validates the packet's length. */
    public static PacketCheck validate(int length) {
        return length == LENGTH ? PacketCheck.ACCEPTED : PacketCheck.BAD_PING_LENGTH;
    }

    /** Validates the length of a pong, which may carry data. */
    public static PacketCheck validatePong(int length) {
        return length == LENGTH_WITH_DATA ? PacketCheck.ACCEPTED : validate(length);
    }

    /** Writes the whole ping, as libknet does. */
    public static void put(
            ByteBuffer buffer, int at, int node, int linkNumber, long nanoTime, int sequence, boolean timed) {
        Header.put(buffer, at, Header.TYPE_PING, node);
        buffer.put(at + Header.LINK_OFFSET, (byte) linkNumber);
        buffer.putLong(at + TIME_OFFSET, Long.reverseBytes(Math.floorDiv(nanoTime, NANOS_PER_SECOND)));
        buffer.putLong(at + TIME_NANOS_OFFSET, Long.reverseBytes(Math.floorMod(nanoTime, NANOS_PER_SECOND)));
        buffer.putShort(at + SEQUENCE_OFFSET, (short) sequence);
        buffer.put(at + TIMED_OFFSET, (byte) (timed ? 1 : 0));
    }

    /** Marks the ping as sent by a Carousel node. */
    public static void putCarouselMark(ByteBuffer buffer, int at) {
        buffer.putInt(at + MARK_OFFSET, CAROUSEL_MARK);
    }

    /** Returns whether a Carousel node sent the ping. */
    public static boolean isFromCarousel(ByteBuffer buffer, int at) {
        return buffer.getInt(at + MARK_OFFSET) == CAROUSEL_MARK;
    }

    /** Marks the ping as sent by a node that sends connectivity reports and relays packets (knet-connectivity 1). */
    public static void putCapability(ByteBuffer buffer, int at) {
        buffer.put(at + LEVEL_OFFSET, LEVEL);
    }

    /**
     * Marks a pong as sent by a node that sends connectivity reports and relays packets, and replaces the echoed
     * sequence number with the time that the ping may have waited for that node. Does nothing unless the sender of the
     * ping announced the same abilities.
     */
    public static void putResponder(ByteBuffer buffer, int at, long backlogNanos) {
        if (senderKind(buffer, at) == PeerKind.CAROUSEL) {
            buffer.put(at + LEVEL_OFFSET, (byte) (buffer.get(at + LEVEL_OFFSET) | CAPABLE_RESPONDER));
            buffer.putShort(at + SEQUENCE_OFFSET, (short) Math.min(backlogNanos / NANOS_PER_MILLI, MAX_BACKLOG_MILLIS));
        }
    }

    /** Marks the ping as sent by a capable node that also exchanges data in pongs. */
    public static void putPongDataCapability(ByteBuffer buffer, int at) {
        buffer.put(at + LEVEL_OFFSET, PONG_DATA_LEVEL);
    }

    /** Returns whether the sender of a ping exchanges data in pongs. */
    public static boolean acceptsPongData(ByteBuffer buffer, int at) {
        return isFromCarousel(buffer, at) && buffer.get(at + LEVEL_OFFSET) >= PONG_DATA_LEVEL;
    }

    /** Returns whether a pong has the mark of {@link #putResponder}. */
    public static boolean isResponderCapable(ByteBuffer buffer, int at) {
        return buffer.get(at + LEVEL_OFFSET) > CAPABLE_RESPONDER;
    }

    /** Returns the waiting time that {@link #putResponder} wrote into a pong, or 0. */
    public static long responderBacklogNanos(ByteBuffer buffer, int at) {
        return isResponderCapable(buffer, at) ? sequence(buffer, at) * NANOS_PER_MILLI : 0;
    }

    /** Returns the software that sent the ping. */
    public static PeerKind senderKind(ByteBuffer buffer, int at) {
        if (!isFromCarousel(buffer, at)) {
            return PeerKind.COROSYNC;
        }
        return buffer.get(at + LEVEL_OFFSET) >= LEVEL ? PeerKind.CAROUSEL : PeerKind.CAROUSEL_WITHOUT_REPORTS;
    }

    /** Returns the seconds of the sender's timestamp. */
    public static long seconds(ByteBuffer buffer, int at) {
        return Long.reverseBytes(buffer.getLong(at + TIME_OFFSET)) << Byte.SIZE >> Byte.SIZE;
    }

    /** Returns the nanoseconds of the sender's timestamp. */
    public static long nanos(ByteBuffer buffer, int at) {
        return Integer.toUnsignedLong(Integer.reverseBytes(buffer.getInt(at + TIME_NANOS_OFFSET)));
    }

    /** Returns the time that {@link #put} wrote. The value is arbitrary if another implementation wrote the field. */
    public static long nanoTime(ByteBuffer buffer, int at) {
        return seconds(buffer, at) * NANOS_PER_SECOND + nanos(buffer, at);
    }

    /** Returns the sequence number of the sender's last message (knet-wire 2.4). */
    public static int sequence(ByteBuffer buffer, int at) {
        return Header.unsignedShort(buffer, at + SEQUENCE_OFFSET);
    }

    /** Returns true for a heartbeat, and false for a ping that was forced by sending data (knet-wire 2.4). */
    public static boolean isTimed(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + TIMED_OFFSET) != 0;
    }
}
