package carousel.service.satellite.internal.roster;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A message between parents. The format is big endian: kind (u8), argument (i32), satellite ids (i32 each).
 *
 * @param argument for {@link Kind#STATE}, 1 if the sender is draining; for {@link Kind#RELEASED}, the new parent, or 0
 *     for any
 */
public record RosterMessage(Kind kind, int argument, List<Integer> satellites) {
    public enum Kind {
        /** Exactly these satellites are connected to the sender. */
        STATE(0),
        /** These satellites have connected to the sender. */
        HELD(1),
        /** These satellites are no longer connected to the sender. */
        RELEASED(2),
        /** The sender cannot reach these satellites. */
        UNABLE(3),
        /**
         * Asks the current parents of these satellites to hand them to the parent whose node id is {@code argument}.
         */
        MOVE(4),
        /** Asks the parent whose node id is {@code argument} to hand over its satellites and accept no more. */
        DRAIN(5),
        /** Lets the parent whose node id is {@code argument} accept satellites again. */
        RESUME(6),
        /** Asks all parents to even out their numbers of satellites. */
        SPREAD(7);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        private static Kind of(int number) {
            for (Kind kind : values()) {
                if (kind.number == number) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("unknown message kind " + number);
        }
    }

    private static final int HEADER = 5;

    public static RosterMessage of(Kind kind, int argument, Collection<Integer> satellites) {
        return new RosterMessage(kind, argument, List.copyOf(satellites));
    }

    public ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER + satellites.size() * Integer.BYTES);
        bytes.put((byte) kind.number).putInt(argument);
        satellites.forEach(bytes::putInt);
        return bytes.flip();
    }

    /**
     * Parses a message, which may come from any sender.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    public static RosterMessage read(ByteBuffer message) {
        ByteBuffer bytes = message.duplicate();
        if (bytes.remaining() < HEADER || (bytes.remaining() - HEADER) % Integer.BYTES != 0) {
            throw new IllegalArgumentException("invalid length of " + bytes.remaining() + " bytes");
        }
        Kind kind = Kind.of(bytes.get());
        int argument = bytes.getInt();
        List<Integer> satellites = new ArrayList<>(bytes.remaining() / Integer.BYTES);
        while (bytes.hasRemaining()) {
            satellites.add(bytes.getInt());
        }
        return new RosterMessage(kind, argument, satellites);
    }
}
