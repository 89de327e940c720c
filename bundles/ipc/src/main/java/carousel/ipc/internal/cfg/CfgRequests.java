package carousel.ipc.internal.cfg;

import carousel.api.ipc.IpcService;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The layouts of libcfg's requests (ipc-wire 8). Each field is listed with its offset; the header takes 16 bytes.
 *
 * <pre>
 * id                 size   fields
 *  0 ring status       16
 *  1 reenable          16
 *  2 kill node        288   node 16, reason: length u16 24 (includes the NUL), 256 bytes from 26
 *  3 shut down         24   flags 16
 *  4 shutdown reply    24   reply 16 (1 yes, 0 no)
 *  5 addresses         24   node 16 (0 for the local node)
 *  6 local node        16
 *  7 reload            16
 *  8 reopen logs       16
 *  9 node status       32   node 16, version 24
 * 10 track             24   flags u8 16
 * 11 stop tracking     16
 * </pre>
 */
final class CfgRequests {
    static final int RING_STATUS = 0;
    static final int REENABLE = 1;
    static final int KILL_NODE = 2;
    static final int SHUT_DOWN = 3;
    static final int SHUTDOWN_REPLY = 4;
    static final int ADDRESSES = 5;
    static final int LOCAL_NODE = 6;
    static final int RELOAD = 7;
    static final int REOPEN_LOGS = 8;
    static final int NODE_STATUS = 9;
    static final int TRACK = 10;
    static final int TRACK_STOP = 11;

    private static final int[] MIN_BYTES = {16, 16, 288, 24, 24, 24, 16, 16, 16, 32, 24, 16};
    private static final int FIRST = 16;
    private static final int VERSION = 24;
    private static final int REASON_LENGTH = 24;
    private static final int REASON = 26;
    private static final int REASON_BYTES = 256;

    private CfgRequests() {}

    static int minBytes(int id) {
        return id >= 0 && id < MIN_BYTES.length ? MIN_BYTES[id] : IpcService.UNKNOWN_REQUEST;
    }

    /** Returns the node id of a kill, addresses or node status request. */
    static int nodeId(ByteBuffer request) {
        return request.getInt(FIRST);
    }

    /**
     * Returns the reason of a kill request, or null if its length exceeds the field. Invalid UTF-8 becomes '?', so that
     * the reason does not grow when it is encoded again.
     */
    static @Nullable String reason(ByteBuffer request) {
        int length = Short.toUnsignedInt(request.getShort(REASON_LENGTH));
        return length > REASON_BYTES
                ? null
                : IpcMessages.text(request, REASON, length).replace('\uFFFD', '?');
    }

    static int flags(ByteBuffer request) {
        return request.getInt(FIRST);
    }

    /** Returns whether the client agrees to the shutdown. */
    static boolean isYes(ByteBuffer request) {
        return request.getInt(FIRST) == 1;
    }

    static int version(ByteBuffer request) {
        return request.getInt(VERSION);
    }
}
