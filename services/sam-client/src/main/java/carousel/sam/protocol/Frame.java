package carousel.sam.protocol;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A message between an application and its supervisor. On the wire, it consists of the kind (1 byte), the content
 * length (4 bytes) and the content. Numbers are big-endian.
 *
 * @param kind the message type
 * @param content the payload, between position and limit
 */
public record Frame(Kind kind, ByteBuffer content) {
    /** The maximum size of an application's stored data, which the supervisor keeps in the node's memory. */
    public static final int MAX_DATA_BYTES = 1 << 20;

    /** The maximum content size: the stored data plus the fields that precede it. */
    static final int MAX_CONTENT_BYTES = MAX_DATA_BYTES + 64;

    static final int HEADER_BYTES = 5;

    /** The message types and their numbers on the wire. */
    public enum Kind {
        /** The application's first message: its instance number (4 bytes) and its name. */
        HELLO(1),
        /**
         * The response to HELLO: the heartbeat interval in milliseconds (8 bytes), whether the application has cmap
         * keys (1 byte), whether the node is quorate (1 byte), and the stored data.
         */
        WELCOME(2),
        /** Starts monitoring. Acknowledged when the application may begin its work, which can require quorum. */
        START(3),
        /** Stops monitoring. Acknowledged with DONE. */
        STOP(4),
        /** A heartbeat. */
        BEAT(5),
        /** Stores data that the application can read after a restart. The response is DONE or NOT_STORED. */
        STORE(6),
        /** Marks the application as failed, so that the supervisor kills it. */
        FAIL(7),
        /** Acknowledges a request. The content is the number of the request's kind (1 byte). */
        DONE(8),
        /**
         * Notifies the application whether the node is quorate (1 byte). If the ring uses leases, the end of the lease
         * follows (8 bytes), as a value of {@link System#nanoTime}, which all JVMs of a Linux host share. The frame then
         * also precedes WELCOME, and follows each renewal.
         */
        QUORUM(9),
        /**
         * Rejects STORE, with the reason in UTF-8. The client library of release 0.8.0 does not know this kind, so it
         * reconnects and repeats its request until the data fits.
         */
        NOT_STORED(10);

        private static final Kind[] ALL = values();

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        /** Returns the kind with this number, or null if there is none. */
        static @Nullable Kind of(int number) {
            for (Kind kind : ALL) {
                if (kind.number == number) {
                    return kind;
                }
            }
            return null;
        }
    }

    /** Returns a frame without content. */
    public static Frame of(Kind kind) {
        return new Frame(kind, ByteBuffer.allocate(0));
    }

    /** Returns a frame that wraps the array without copying it. */
    public static Frame of(Kind kind, byte[] content) {
        return new Frame(kind, ByteBuffer.wrap(content));
    }

    /** Returns the acknowledgement for a request. */
    public static Frame done(Kind request) {
        return of(Kind.DONE, new byte[] {(byte) request.number});
    }

    /** Returns the kind that this {@link Kind#DONE} frame acknowledges, or null if it is missing or unknown. */
    public @Nullable Kind acknowledgedKind() {
        return content.hasRemaining() ? Kind.of(content.get(content.position())) : null;
    }

    /** Returns a new buffer with the frame in its wire format. */
    public ByteBuffer encode() {
        return ByteBuffer.allocate(HEADER_BYTES + content.remaining())
                .put((byte) kind.number)
                .putInt(content.remaining())
                .put(content.duplicate())
                .flip();
    }
}
