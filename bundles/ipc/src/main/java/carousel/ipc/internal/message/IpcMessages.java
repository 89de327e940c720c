package carousel.ipc.internal.message;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Builds responses and events (ipc-wire 6). They use the native byte order, with the id at offset 0, the size at 8, the
 * error at 16 and the fields from 24.
 */
public final class IpcMessages {
    /** The size of the response header in bytes. */
    public static final int HEADER_BYTES = 24;

    /** The error code for success. */
    public static final int OK = 1;

    private static final int ID = 0;
    private static final int SIZE = 8;
    private static final int ERROR = 16;

    private IpcMessages() {}

    /** Creates a message with all fields set to zero. */
    public static ByteBuffer message(int id, int sizeBytes, int error) {
        return ByteBuffer.allocate(sizeBytes)
                .order(ByteOrder.nativeOrder())
                .putInt(ID, id)
                .putInt(SIZE, sizeBytes)
                .putInt(ERROR, error);
    }

    /** Creates a success message for the caller to fill. */
    public static ByteBuffer message(int id, int sizeBytes) {
        return message(id, sizeBytes, OK);
    }

    /** Creates a success response without fields. */
    public static ByteBuffer ok(int id) {
        return message(id, HEADER_BYTES, OK);
    }

    /** Creates an error response without fields. */
    public static ByteBuffer error(int id, CorosyncStatus status) {
        return message(id, HEADER_BYTES, status.number());
    }

    /** Updates the size field of a message that has been extended. */
    public static void setSize(ByteBuffer message, int sizeBytes) {
        message.putInt(SIZE, sizeBytes);
    }

    /** Writes consecutive 32-bit integers and returns the offset after the last one. */
    public static int putInts(ByteBuffer message, int at, List<Integer> numbers) {
        int next = at;
        for (int number : numbers) {
            message.putInt(next, number);
            next += Integer.BYTES;
        }
        return next;
    }

    /** Writes a string, truncated if necessary to leave space for the terminating NUL. */
    public static void putText(ByteBuffer message, int at, int fieldBytes, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        message.put(at, bytes, 0, Math.min(bytes.length, fieldBytes - 1));
    }

    /** Reads a string that ends at a NUL or at the end of its field. */
    public static String text(ByteBuffer request, int at, int fieldBytes) {
        byte[] bytes = new byte[fieldBytes];
        request.get(at, bytes);
        int length = 0;
        while (length < fieldBytes && bytes[length] != 0) {
            length++;
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /** Returns the status code for a failed call. */
    public static CorosyncStatus status(Throwable problem) {
        return Futures.cause(problem) instanceof CorosyncException error ? error.status() : CorosyncStatus.LIBRARY;
    }
}
