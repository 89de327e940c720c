package carousel.itest.verify.ipc;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reports that the IPC server behaves differently from the recorded daemon. The message names the record and the
 * difference.
 */
final class Difference extends RuntimeException {
    /** The status code for success. */
    static final int OK = 1;

    private static final long serialVersionUID = 1L;
    private static final int HEADER_BYTES = 24;
    private static final int ERROR = 16;

    Difference(Message message, String description) {
        super(message + ": " + description);
    }

    /** The error of an answer or event. */
    static int error(Message message) {
        return message.bytes().getInt(ERROR);
    }

    /** Throws when a field differs. */
    static void requireEqual(Message message, String field, Object recorded, Object own) {
        if (!recorded.equals(own)) {
            throw new Difference(message, field + " is " + recorded + " in the recording, " + own + " in Carousel");
        }
    }

    /**
     * Throws unless the server's response or event has the recorded header and fields. Ignores padding and the
     * uninitialized bytes of failed responses.
     *
     * @param hasError whether the daemon sets the error field
     * @param liveFields the fields whose content changes by itself, so that only their length is compared
     */
    static void requireSameBytes(Message recorded, ByteBuffer own, boolean hasError, Set<String> liveFields) {
        ByteBuffer bytes = recorded.bytes();
        own.order(ByteOrder.nativeOrder());
        if (own.limit() < HEADER_BYTES) {
            throw new Difference(
                    recorded, "has " + own.limit() + " bytes in Carousel, expected at least " + HEADER_BYTES);
        }
        requireEqual(recorded, "id", bytes.getInt(0), own.getInt(0));
        if (hasError) {
            requireEqual(recorded, "error", bytes.getInt(ERROR), own.getInt(ERROR));
        }
        requireEqual(recorded, "size", bytes.getInt(8), own.getInt(8));
        requireEqual(recorded, "length", bytes.limit(), own.limit());
        if (!hasError || bytes.getInt(ERROR) == OK) {
            Layout layout = Layout.of(recorded.service(), recorded.name());
            Map<String, Object> ownFields = layout.read(own).all();
            layout.read(bytes).all().forEach((name, value) -> {
                if (!layout.isHandle(name) && !liveFields.contains(name)) {
                    requireEqual(recorded, name, value, Objects.requireNonNull(ownFields.get(name)));
                }
            });
        }
    }
}
