package carousel.engine.internal.ring;

import java.nio.ByteBuffer;

/**
 * Filters received datagrams by the target node in their Totem header, like the destination filter that Corosync
 * installs in knet (knet-wire 8.2).
 *
 * <pre>
 * 0 magic 0xC070 (2) | 2 version | 3 type | 4 encapsulated | 5 nodeid (4) | 9 target nodeid (4)
 * </pre>
 *
 * <p>All fields are in the sender's byte order, which the magic number reveals.
 */
final class TotemTarget {
    private static final int TARGET_OFFSET = 9;
    private static final int HEADER_BYTES = 13;
    private static final byte MAGIC_LOW = 0x70;
    private static final int NODE_MASK = 0xffff;

    private TotemTarget() {}

    /** Returns whether the message is for all nodes, is for this node, or is too short to have a target. */
    static boolean isFor(int nodeId, ByteBuffer message) {
        int start = message.position();
        if (message.remaining() < HEADER_BYTES) {
            return true;
        }
        int inOrder = message.getInt(start + TARGET_OFFSET);
        int target = message.get(start) == MAGIC_LOW ? Integer.reverseBytes(inOrder) : inOrder;
        return target == 0 || (target & NODE_MASK) == nodeId;
    }
}
