package carousel.ipc.internal.cmap;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapValue;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Builds the responses and events of the cmap service (ipc-wire 7). Each field is listed with its offset; the header
 * takes 24 bytes.
 *
 * <pre>
 * id                 size     fields
 *  0 set              24
 *  1 delete           24
 *  2 get              40+n    value length u64 24, type u8 32, value 40
 *  3 adjust           24
 *  4 start iteration  32      handle u64 24
 *  5 next            304      name 24, value length u64 288, type u8 296
 *  6 end iteration    24
 *  7 track            32      server's handle u64 24
 *  8 stop tracking    32      client's handle u64 24
 *  9 changed (event) 336+n+o  client's handle u64 24, name 32, event kind 296, new type u8 304, old type u8 312,
 *                             new length u64 320, old length u64 328, new value 336, old value
 * 10 select map       24
 * </pre>
 */
final class CmapResponses {
    static final int SET = 0;
    static final int DELETED = 1;
    static final int GET = 2;
    static final int ADJUSTED = 3;
    static final int ITERATION = 4;
    static final int NEXT = 5;
    static final int ITERATION_END = 6;
    static final int TRACK = 7;
    static final int TRACK_STOP = 8;
    static final int CHANGED = 9;
    static final int MAP_SELECTED = 10;

    /** Offset of the value in the response to a get. */
    static final int GET_BYTES = 40;

    /** The error at the end of an iteration ({@code CS_ERR_NO_SECTIONS}). */
    static final int NO_SECTIONS = 27;

    private static final int NEXT_BYTES = 304;
    private static final int HANDLE_BYTES = 32;
    private static final int CHANGED_BYTES = 336;
    private static final int NAME_TEXT = 8;

    private CmapResponses() {}

    /**
     * Builds the response to a get request. Its value field has the size that the client requested, even if the value
     * is shorter.
     *
     * @param capacityBytes the requested size, or 0 if the client only wants the length and type
     */
    static ByteBuffer value(CmapValue value, int capacityBytes) {
        byte[] bytes = ValueBytes.of(value);
        if (capacityBytes != 0 && bytes.length > capacityBytes) {
            return getError(CorosyncStatus.INVALID_PARAM);
        }
        ByteBuffer response = IpcMessages.message(GET, GET_BYTES + capacityBytes)
                .putLong(24, bytes.length)
                .put(32, (byte) value.type().code());
        return capacityBytes == 0 ? response : response.put(GET_BYTES, bytes);
    }

    static ByteBuffer getError(CorosyncStatus status) {
        return IpcMessages.message(GET, GET_BYTES, status.number());
    }

    static ByteBuffer handle(int id, long handle) {
        return IpcMessages.message(id, HANDLE_BYTES).putLong(24, handle);
    }

    static ByteBuffer handleError(int id, CorosyncStatus status) {
        return IpcMessages.message(id, HANDLE_BYTES, status.number());
    }

    static ByteBuffer next(String key, long valueLength, int type) {
        ByteBuffer response = IpcMessages.message(NEXT, NEXT_BYTES);
        putName(response, 24, key);
        return response.putLong(288, valueLength).put(296, (byte) type);
    }

    static ByteBuffer nextError(int error) {
        return IpcMessages.message(NEXT, NEXT_BYTES, error);
    }

    static ByteBuffer changed(long clientHandle, CmapEvent event) {
        CmapValue newValue = event.newValue();
        CmapValue oldValue = event.oldValue();
        byte[] newBytes = newValue == null ? new byte[0] : ValueBytes.of(newValue);
        byte[] oldBytes = oldValue == null ? new byte[0] : ValueBytes.of(oldValue);
        ByteBuffer message = IpcMessages.message(CHANGED, CHANGED_BYTES + newBytes.length + oldBytes.length)
                .putLong(24, clientHandle);
        putName(message, 32, event.key());
        return message.putInt(296, event.kind().number())
                .put(304, (byte) (newValue == null ? 0 : newValue.type().code()))
                .put(312, (byte) (oldValue == null ? 0 : oldValue.type().code()))
                .putLong(320, newBytes.length)
                .putLong(328, oldBytes.length)
                .put(CHANGED_BYTES, newBytes)
                .put(CHANGED_BYTES + newBytes.length, oldBytes);
    }

    private static void putName(ByteBuffer message, int at, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
        message.putShort(at, (short) bytes.length).put(at + NAME_TEXT, bytes);
    }
}
