package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode.Reason;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member publishes to its peers through the link layer, independently of the ring (totem-wire 17).
 *
 * @param isFast whether the node's ring uses fast eviction, so that the node gives up quorum in time when it is isolated
 * @param isTokenOverdue whether the node has not had the token for long enough to evict a member
 * @param hasMajority whether the responsive members of the node's ring are quorate
 * @param isDegraded whether the node recently paused or had bad paths to a majority, so that it cannot judge others
 * @param ringSequence the sequence of the node's installed ring
 * @param evictionMillis the node's own eviction time
 * @param quarantine why the node is quarantined, or null if it is not
 * @param remainingSeconds how much longer the links of the quarantined node must stay healthy
 * @param releases the nodes that an administrator has released on this node
 */
record RingNote(
        boolean isFast,
        boolean isTokenOverdue,
        boolean hasMajority,
        boolean isDegraded,
        long ringSequence,
        long evictionMillis,
        @Nullable Reason quarantine,
        int remainingSeconds,
        List<Integer> releases) {

    /** Stands for a node that has published nothing. */
    static final RingNote NONE = new RingNote(false, false, false, false, 0, 0, null, 0, List.of());

    static final int MAX_RELEASES = 16;

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 20;
    private static final int FAST = 1;
    private static final int TOKEN_OVERDUE = 2;
    private static final int MAJORITY = 4;
    private static final int DEGRADED = 8;
    private static final int FLAPPING = 16;
    private static final int SLOW = 32;

    boolean isQuarantined() {
        return quarantine != null;
    }

    ByteBuffer encode() {
        int flags = (isFast ? FAST : 0)
                | (isTokenOverdue ? TOKEN_OVERDUE : 0)
                | (hasMajority ? MAJORITY : 0)
                | (isDegraded ? DEGRADED : 0)
                | (quarantine == Reason.FLAPPING ? FLAPPING : 0)
                | (quarantine == Reason.SLOW ? SLOW : 0);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES * releases.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(VERSION)
                .put((byte) flags)
                .putShort((short) releases.size())
                .putLong(ringSequence)
                .putInt((int) Math.min(evictionMillis, Integer.MAX_VALUE))
                .putInt(remainingSeconds);
        releases.forEach(bytes::putInt);
        return bytes.flip();
    }

    /** Reads a note without modifying the buffer. Returns {@link #NONE} if it is malformed or has another version. */
    static RingNote decode(ByteBuffer note) {
        if (note.remaining() < HEADER_BYTES || note.get(note.position()) != VERSION) {
            return NONE;
        }
        ByteBuffer bytes = note.duplicate().order(ByteOrder.LITTLE_ENDIAN).position(note.position() + 1);
        int flags = bytes.get();
        int count = Short.toUnsignedInt(bytes.getShort());
        long ringSequence = bytes.getLong();
        int evictionMillis = bytes.getInt();
        int remainingSeconds = bytes.getInt();
        if (count > MAX_RELEASES
                || bytes.remaining() < Integer.BYTES * count
                || evictionMillis < 0
                || remainingSeconds < 0) {
            return NONE;
        }
        List<Integer> releases = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            releases.add(bytes.getInt());
        }
        return new RingNote(
                (flags & FAST) != 0,
                (flags & TOKEN_OVERDUE) != 0,
                (flags & MAJORITY) != 0,
                (flags & DEGRADED) != 0,
                ringSequence,
                evictionMillis,
                reason(flags),
                remainingSeconds,
                releases);
    }

    private static @Nullable Reason reason(int flags) {
        if ((flags & FLAPPING) != 0) {
            return Reason.FLAPPING;
        }
        return (flags & SLOW) != 0 ? Reason.SLOW : null;
    }
}
