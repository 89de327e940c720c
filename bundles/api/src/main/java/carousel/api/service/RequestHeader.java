package carousel.api.service;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads and writes the header of the messages that services send to the ring, in Corosync's format (totem-wire 12). The
 * header contains the message id, which combines the service id and the function number, and the size of the whole
 * message. The service defines the rest of the message.
 *
 * <p>All methods expect the header at the buffer's position, and do not change the position.
 */
public final class RequestHeader {
    /** The length of the header in bytes. */
    public static final int LENGTH = 16;

    /** The highest valid service id. */
    public static final int MAX_SERVICE_ID = 63;

    private static final int SIZE_OFFSET = 8;

    private RequestHeader() {}

    /**
     * Allocates a little-endian message at position 0, with the header filled in and the body set to zero.
     *
     * @param lengthBytes the length of the message, including the header
     */
    public static ByteBuffer message(int serviceId, int function, int lengthBytes) {
        ByteBuffer message = ByteBuffer.allocate(lengthBytes).order(ByteOrder.LITTLE_ENDIAN);
        put(message, id(serviceId, function), lengthBytes);
        return message;
    }

    /** Returns the message id for a service id and a function number. */
    public static int id(int serviceId, int function) {
        return serviceId << 16 | function;
    }

    /**
     * Writes a header in the buffer's byte order.
     *
     * @param sizeBytes the size of the whole message, including the header and any parts in other buffers
     */
    public static void put(ByteBuffer message, int id, int sizeBytes) {
        int at = message.position();
        message.putLong(at, id & 0xffff_ffffL);
        message.putLong(at + SIZE_OFFSET, sizeBytes & 0xffff_ffffL);
    }

    /** Returns the message id from a header. */
    public static int id(ByteBuffer message) {
        return message.getInt(message.position());
    }

    /** Returns the message size from a header, in bytes and including the header. The value is not validated. */
    public static int size(ByteBuffer message) {
        return message.getInt(message.position() + SIZE_OFFSET);
    }

    /** Returns the service id, the upper 16 bits of a message id. */
    public static int service(int id) {
        return id >>> 16;
    }

    /** Returns the function number, the lower 16 bits of a message id. The service defines its meaning. */
    public static int function(int id) {
        return id & 0xffff;
    }
}
