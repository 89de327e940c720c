package carousel.engine.internal.ring;

import carousel.api.node.RingDatagram;
import carousel.api.node.RingDatagram.Kind;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The first bytes of a sent or received datagram (totem-wire 2 to 8). Instances are reused, so that recording a token
 * allocates nothing.
 */
final class DatagramHead {
    /** Fits a join message with 32 nodes in each of its two lists. */
    private static final int MAX_BYTES = 289;
    /** Length of the mcast header. The application data after it is not recorded. */
    private static final int MCAST_BYTES = 45;

    private static final int HEADER_BYTES = 13;
    private static final int TYPE = 3;
    private static final int ENCAPSULATED = 4;
    private static final int SENDER = 5;
    private static final int TOKEN_SEQ = 13;
    private static final int TOKEN_HOP = 17;
    private static final int TOKEN_ARU = 21;
    private static final int TOKEN_RING = 29;
    private static final int MCAST_SEQ = 17;
    private static final int MERGE_RING = 17;
    private static final int JOIN_PROPOSED = 17;
    private static final int JOIN_FAILED = 21;
    private static final int JOIN_LISTS = 33;
    private static final int COMMIT_HOP = 13;
    private static final int COMMIT_RING = 17;
    private static final byte MAGIC_LOW = 0x70;

    private final byte[] bytes = new byte[MAX_BYTES];
    private int length;
    private Kind kind = Kind.TOKEN;
    private long nanos;
    private boolean sent;
    private int peerNodeId;

    /** Returns the datagram's kind, or null if it is irrelevant to membership changes. */
    static @Nullable Kind kindOf(ByteBuffer datagram) {
        if (datagram.remaining() < HEADER_BYTES) {
            return null;
        }
        return switch (datagram.get(datagram.position() + TYPE)) {
            case 0 -> Kind.TOKEN;
            case 1 -> datagram.get(datagram.position() + ENCAPSULATED) == 1 ? Kind.RECOVERY : null;
            case 2 -> Kind.MERGE_DETECT;
            case 3 -> Kind.JOIN;
            case 4 -> Kind.COMMIT;
            default -> null;
        };
    }

    void fill(long nanos, boolean sent, int peerNodeId, Kind kind, ByteBuffer datagram) {
        this.nanos = nanos;
        this.sent = sent;
        this.peerNodeId = peerNodeId;
        this.kind = kind;
        length = Math.min(datagram.remaining(), kind == Kind.RECOVERY ? MCAST_BYTES : MAX_BYTES);
        datagram.get(datagram.position(), bytes, 0, length);
    }

    /**
     * Converts the recorded bytes to a readable record. {@code zero} is the wall-clock time at which the event loop's
     * clock was 0.
     */
    RingDatagram describe(Instant zero) {
        return new RingDatagram(
                ChronoUnit.MICROS.between(Instant.EPOCH, zero.plusNanos(nanos)), sent, peerNodeId, kind, text());
    }

    private String text() {
        ByteBuffer head = ByteBuffer.wrap(bytes, 0, length)
                .order(bytes[0] == MAGIC_LOW ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
        try {
            return switch (kind) {
                case TOKEN ->
                    "token " + number(head, TOKEN_HOP) + " seq " + number(head, TOKEN_SEQ) + " aru "
                            + head.getInt(TOKEN_ARU) + ", " + ring(head, TOKEN_RING);
                case RECOVERY -> "old message in " + number(head, MCAST_SEQ) + " of " + number(head, SENDER);
                case MERGE_DETECT -> "merge detect, " + ring(head, MERGE_RING);
                case JOIN -> join(head);
                case COMMIT -> "commit " + ring(head, COMMIT_RING) + " hop " + number(head, COMMIT_HOP);
            };
        } catch (IndexOutOfBoundsException e) {
            return kind.name().toLowerCase(Locale.ROOT) + ", truncated";
        }
    }

    private static String join(ByteBuffer head) {
        int proposed = head.getInt(JOIN_PROPOSED);
        return (head.getInt(SENDER) == 0 ? "leave " : "join ") + nodes(head, JOIN_LISTS, proposed) + " failed "
                + nodes(head, JOIN_LISTS + proposed * Integer.BYTES, head.getInt(JOIN_FAILED));
    }

    private static String nodes(ByteBuffer head, int at, int count) {
        Set<Long> nodes = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            nodes.add(number(head, at + i * Integer.BYTES));
        }
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(" ", "{", "}"));
    }

    private static long number(ByteBuffer head, int at) {
        return Integer.toUnsignedLong(head.getInt(at));
    }

    private static String ring(ByteBuffer head, int at) {
        return "ring " + new RingId(head.getInt(at), head.getLong(at + Integer.BYTES));
    }
}
