package carousel.ipc.internal.votequorum;

import carousel.api.ipc.IpcService;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The layouts of libvotequorum's requests (ipc-wire 11). Each field is listed with its offset; the header takes 16
 * bytes.
 *
 * <pre>
 * id                        size     fields
 *  0 information             24      node 16 (0 for the local node)
 *  1 set expected votes      24      votes 16
 *  2 set votes               24      votes 16, node 20
 *  3 track                   32      context u64 16, flags 24
 *  4 stop tracking           16
 *  5 register device        272      name 16 (255 bytes)
 *  6 unregister device      272      name 16
 *  7 rename device          528      old name 16, new name 271
 *  8 poll device            296      name 16, cast vote 272, ring 280
 *  9 master wins            280      name 16, allow 272
 * 10 set extra information   24+n    length 16, data 20 (after 3.1.10)
 * 11 get extra information   24      node 16 (after 3.1.10)
 * </pre>
 */
final class VotequorumRequests {
    static final int INFORMATION = 0;
    static final int SET_EXPECTED = 1;
    static final int SET_VOTES = 2;
    static final int TRACK = 3;
    static final int TRACK_STOP = 4;
    static final int REGISTER = 5;
    static final int UNREGISTER = 6;
    static final int RENAME = 7;
    static final int POLL = 8;
    static final int MASTER_WINS = 9;
    static final int SET_EXTRA = 10;
    static final int GET_EXTRA = 11;

    private static final int MAX_EXTRA_BYTES = 4096;

    private static final int[] MIN_BYTES = {24, 24, 24, 32, 16, 272, 272, 528, 296, 280, 24, 24};
    private static final int FIRST = 16;
    private static final int SECOND = 20;
    private static final int FLAGS = 24;
    private static final int NEW_NAME = 271;
    private static final int NAME_BYTES = 255;
    private static final int AFTER_NAME = 272;
    private static final int RING = 280;

    private VotequorumRequests() {}

    static int minBytes(int id) {
        return id >= 0 && id < MIN_BYTES.length ? MIN_BYTES[id] : IpcService.UNKNOWN_REQUEST;
    }

    static int nodeId(ByteBuffer request) {
        return request.getInt(FIRST);
    }

    static long votes(ByteBuffer request) {
        return Integer.toUnsignedLong(request.getInt(FIRST));
    }

    /** Returns the node whose votes are being set. */
    static int votesNodeId(ByteBuffer request) {
        return request.getInt(SECOND);
    }

    static long context(ByteBuffer request) {
        return request.getLong(FIRST);
    }

    static int flags(ByteBuffer request) {
        return request.getInt(FLAGS);
    }

    static String name(ByteBuffer request) {
        return IpcMessages.text(request, FIRST, NAME_BYTES);
    }

    static String newName(ByteBuffer request) {
        return IpcMessages.text(request, NEW_NAME, NAME_BYTES);
    }

    /** Returns the extra information, or null if its length field exceeds the request or the maximum. */
    static byte @Nullable [] extraInformation(ByteBuffer request) {
        long length = Integer.toUnsignedLong(request.getInt(FIRST));
        if (length > Math.min(MAX_EXTRA_BYTES, request.remaining() - SECOND)) {
            return null;
        }
        byte[] information = new byte[(int) length];
        request.get(SECOND, information);
        return information;
    }

    /**
     * Returns the request's boolean field: "cast vote" in a quorum device poll, or "allow" in a master-wins request.
     */
    static boolean isSet(ByteBuffer request) {
        return request.getInt(AFTER_NAME) != 0;
    }

    static RingId ring(ByteBuffer request) {
        return new RingId(request.getInt(RING), request.getLong(RING + Long.BYTES));
    }
}
