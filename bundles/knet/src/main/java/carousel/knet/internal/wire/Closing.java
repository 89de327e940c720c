package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * Announces that the sender is about to close a link but keeps running (knet-connectivity 2.4).
 *
 * <pre>
 * 6 link
 * </pre>
 */
public final class Closing {
    public static final int LENGTH = 7;

    private Closing() {}

    /** Writes the whole packet. */
    public static void put(ByteBuffer buffer, int at, int node, int linkNumber) {
        Header.put(buffer, at, Header.TYPE_CLOSING, node);
        buffer.put(at + Header.LINK_OFFSET, (byte) linkNumber);
    }
}
