package carousel.ipc.internal.cpg;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupName;
import carousel.api.ipc.IpcService;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The layouts of libcpg's requests (ipc-wire 9). Each field is listed with its offset. The header takes 16 bytes, or 24
 * in the multicast and part requests. A part is a fragment of a long message, and "zc" means zero copy.
 *
 * <pre>
 * id                  size    fields
 *  0 join              168    group 16, process id 152, flags 160
 *  1 leave             160    group 16, process id 152
 *  2 multicast          40+n  guarantee 24, length 32, data 40
 *  3 membership        152    group 16
 *  4 local node         16
 *  5 start iteration   160    group 16, type 152
 *  6 next               24    handle 16
 *  7 end iteration      24    handle 16
 *  8 finalize           16
 *  9 zc alloc          152    size 16, path 24
 * 10 zc free            32    size 16, address 24
 * 11 zc execute         24    address 16
 * 12 part               56+n  guarantee 24, total length 32, length 40, type 48, data 56
 * group: length u32, 128 bytes from 8
 * </pre>
 */
final class CpgRequests {
    static final int JOIN = 0;
    static final int LEAVE = 1;
    static final int MULTICAST = 2;
    static final int MEMBERSHIP = 3;
    static final int LOCAL_NODE = 4;
    static final int ITERATE = 5;
    static final int NEXT = 6;
    static final int ITERATION_END = 7;
    static final int FINALIZE = 8;
    static final int ZERO_COPY_ALLOCATE = 9;
    static final int ZERO_COPY_FREE = 10;
    static final int ZERO_COPY_EXECUTE = 11;
    static final int PART = 12;

    /** A flag of the join request: send the client the current ring once it has joined the group. */
    static final int CURRENT_RING = 1;

    /** Iteration over the names of groups. */
    static final int NAMES = 1;
    /** Iteration over the members of one group. */
    static final int ONE_GROUP = 2;
    /** Iteration over the members of all groups. */
    static final int ALL = 3;

    /** Offset of the data in a multicast request. */
    static final int MULTICAST_BYTES = 40;
    /** Offset of the data in a request that carries one fragment (part) of a long message. */
    static final int PART_BYTES = 56;

    private static final int[] MIN_BYTES = {168, 160, MULTICAST_BYTES, 152, 16, 160, 24, 24, 16, 152, 32, 24, PART_BYTES
    };

    private static final int GROUP = 16;
    private static final int GROUP_BYTES = 24;
    private static final int PROCESS_ID = 152;
    private static final int FLAGS = 160;
    private static final int TYPE = 152;
    private static final int HANDLE = 16;
    private static final int MULTICAST_LENGTH = 32;
    private static final int TOTAL_LENGTH = 32;
    private static final int PART_LENGTH = 40;
    private static final int PART_TYPE = 48;

    private static final int ZERO_COPY_SIZE = 16;
    private static final int ZERO_COPY_PATH = 24;
    private static final int ZERO_COPY_PATH_BYTES = 128;
    private static final int ZERO_COPY_FREE_ADDRESS = 24;

    private CpgRequests() {}

    static int minBytes(int id) {
        return id >= 0 && id < MIN_BYTES.length ? MIN_BYTES[id] : IpcService.UNKNOWN_REQUEST;
    }

    /** Returns the size of the buffer in a {@link #ZERO_COPY_ALLOCATE} request. Unsigned. */
    static long zeroCopyBytes(ByteBuffer request) {
        return request.getLong(ZERO_COPY_SIZE);
    }

    static String zeroCopyPath(ByteBuffer request) {
        return IpcMessages.text(request, ZERO_COPY_PATH, ZERO_COPY_PATH_BYTES);
    }

    /** Returns the address that the client was given when it allocated the zero-copy buffer. */
    static long zeroCopyAddress(ByteBuffer request) {
        return request.getLong(request.getInt(0) == ZERO_COPY_FREE ? ZERO_COPY_FREE_ADDRESS : ZERO_COPY_SIZE);
    }

    /** Returns the group of a join, leave, membership or iteration request, or null if the name is too long. */
    static @Nullable GroupName group(ByteBuffer request) {
        int length = request.getInt(GROUP);
        if (length < 0 || length > Cpg.MAX_GROUP_NAME_BYTES) {
            return null;
        }
        byte[] bytes = new byte[length];
        request.get(GROUP_BYTES, bytes);
        return GroupName.of(bytes);
    }

    static int processId(ByteBuffer request) {
        return request.getInt(PROCESS_ID);
    }

    static int flags(ByteBuffer request) {
        return request.getInt(FLAGS);
    }

    static int iterationType(ByteBuffer request) {
        return request.getInt(TYPE);
    }

    static long handle(ByteBuffer request) {
        return request.getLong(HANDLE);
    }

    /** Returns the data of a multicast request, or null if the length field exceeds the request. */
    static @Nullable ByteBuffer message(ByteBuffer request) {
        return data(request, MULTICAST_BYTES, request.getInt(MULTICAST_LENGTH));
    }

    /** Returns the total length of the message that this fragment belongs to. */
    static int totalLength(ByteBuffer request) {
        return request.getInt(TOTAL_LENGTH);
    }

    static FragmentType partType(ByteBuffer request) {
        return FragmentType.of(request.getInt(PART_TYPE));
    }

    /** Returns the message fragment that a request carries, or null if the length field exceeds the request. */
    static @Nullable ByteBuffer part(ByteBuffer request) {
        return data(request, PART_BYTES, request.getInt(PART_LENGTH));
    }

    private static @Nullable ByteBuffer data(ByteBuffer request, int at, int length) {
        return length < 0 || length > request.limit() - at ? null : request.slice(at, length);
    }
}
