package carousel.ipc.internal.server;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The two messages that set up a connection (ipc-wire 1.1, 1.2). Numbers are in native byte order, and the columns show
 * the offset of each field.
 *
 * <pre>
 * request                      response
 *  0  id -1                     0  id -1
 *  8  size 24                   8  size 12328
 * 16  max_msg_size             16  error, 0 or a negative errno
 *                              24  connection type
 *                              28  max_msg_size
 *                              32  connection, opaque
 *                              40  three paths of 4096 bytes: request, response, event
 * </pre>
 */
public final class SetupMessages {
    /** The size of a setup request in bytes. */
    public static final int REQUEST_BYTES = 24;

    static final int RESPONSE_BYTES = 12_328;

    private static final int AUTHENTICATE = -1;
    private static final int SIZE = 8;
    private static final int REQUEST_MAX_MESSAGE = 16;
    private static final int ERROR = 16;
    private static final int TYPE = 24;
    private static final int RESPONSE_MAX_MESSAGE = 28;
    private static final int PATHS = 40;
    private static final int PATH_BYTES = 4096;

    private SetupMessages() {}

    /** Validates a request of {@link #REQUEST_BYTES}. Returns a description of the problem, or null if it is valid. */
    public static @Nullable String validate(ByteBuffer request) {
        int id = request.getInt(0);
        if (id != AUTHENTICATE) {
            return "its first message has the id " + id + ", expected -1";
        }
        int size = request.getInt(SIZE);
        return size == REQUEST_BYTES ? null : "its first message has the size " + size + ", expected 24";
    }

    /** Returns the maximum message size that the client requests. */
    public static int maxMessageBytes(ByteBuffer request) {
        return request.getInt(REQUEST_MAX_MESSAGE);
    }

    /** Builds a response that rejects the client. */
    public static ByteBuffer refusal(int errno) {
        return response().putInt(ERROR, -errno);
    }

    /** Builds a response that accepts the client. */
    static ByteBuffer welcome(ClientChannels.Names names, int maxMessageBytes) {
        return welcome(names.connectionType(), names.request(), names.response(), names.event(), maxMessageBytes);
    }

    /**
     * Builds a response that accepts the client.
     *
     * @param connectionType 0 for sockets, 1 for shared memory
     * @param request the path of the request channel; each of the three paths is empty if the connection type does not
     *     use it
     */
    public static ByteBuffer welcome(
            int connectionType, String request, String response, String event, int maxMessageBytes) {
        ByteBuffer welcome = response().putInt(TYPE, connectionType).putInt(RESPONSE_MAX_MESSAGE, maxMessageBytes);
        putPath(welcome, 0, request);
        putPath(welcome, 1, response);
        putPath(welcome, 2, event);
        return welcome;
    }

    private static void putPath(ByteBuffer response, int number, String path) {
        response.put(PATHS + number * PATH_BYTES, path.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer response() {
        return ByteBuffer.allocateDirect(RESPONSE_BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(0, AUTHENTICATE)
                .putInt(SIZE, RESPONSE_BYTES);
    }
}
