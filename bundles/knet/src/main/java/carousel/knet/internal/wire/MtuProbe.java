package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * A path MTU probe, or the reply to one (knet-wire 1.5).
 *
 * <pre>
 * 6 link | 7 size (2, the sender's byte order) | 9 zero bytes up to the size being tested
 * </pre>
 */
public final class MtuProbe {
    public static final int SIZE_OFFSET = 7;
    /** Length of a reply, and of a probe without its zero padding. */
    public static final int HEADER_BYTES = 9;

    private MtuProbe() {}

    /** Validates the packet's length. */
    public static PacketCheck validate(int length) {
        return length < HEADER_BYTES ? PacketCheck.TRUNCATED_PROBE : PacketCheck.ACCEPTED;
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
