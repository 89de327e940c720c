package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * A path MTU probe, or the reply to one (knet-wire 1.5).
 *
 * <pre>
 * 6 link | 7 size (2, the sender's byte order) | 9 zero bytes up to the size being tested
 * </pre>
 *
 * <p>The probes of a transport's trial also state their own length, and so do Carousel's replies to them
 * (knet-connectivity 13).
 *
 * <pre>
 * 9 "Crsl" | 13 length before encryption (2) | 15 zero bytes
 * </pre>
 */
public final class MtuProbe {
    public static final int SIZE_OFFSET = 7;
    /** Length of a reply, and of a probe without its zero padding. */
    public static final int HEADER_BYTES = 9;

    private static final int LENGTH_MARK = 'C' << 24 | 'r' << 16 | 's' << 8 | 'l';
    private static final int LENGTH_OFFSET = HEADER_BYTES + Integer.BYTES;

    private MtuProbe() {}

    /** Validates the packet's length. */
    public static PacketCheck validate(int length) {
        return length < HEADER_BYTES ? PacketCheck.TRUNCATED_PROBE : PacketCheck.ACCEPTED;
    }

    /** Validates the packet's length, and compares it with the length that the packet states, if any. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        return statesLength(buffer, at, length) && Header.unsignedShort(buffer, at + LENGTH_OFFSET) != length
                ? PacketCheck.TRUNCATED_PROBE
                : validate(length);
    }

    /** Writes a packet's own length into its padding. */
    public static void putLength(ByteBuffer buffer, int at, int length) {
        buffer.putInt(at + HEADER_BYTES, LENGTH_MARK);
        buffer.putShort(at + LENGTH_OFFSET, (short) length);
    }

    /** Returns whether the sender has called {@link #putLength}. */
    public static boolean statesLength(ByteBuffer buffer, int at, int length) {
        return length >= LENGTH_OFFSET + Short.BYTES && buffer.getInt(at + HEADER_BYTES) == LENGTH_MARK;
    }

    /**
     * Writes the header of a probe. The caller provides the zero padding.
     *
     * @param onWireBytes the size under test, including the IP header
     */
    public static void put(ByteBuffer buffer, int at, int node, int linkNumber, int onWireBytes) {
        Header.put(buffer, at, Header.TYPE_PMTUD, node);
        buffer.put(at + Header.LINK_OFFSET, (byte) linkNumber);
        buffer.putShort(at + SIZE_OFFSET, Short.reverseBytes((short) onWireBytes));
    }

    /** Returns the size under test, as written by {@link #put}. */
    public static int onWireBytes(ByteBuffer buffer, int at) {
        return Short.reverseBytes(buffer.getShort(at + SIZE_OFFSET)) & 0xffff;
    }
}
