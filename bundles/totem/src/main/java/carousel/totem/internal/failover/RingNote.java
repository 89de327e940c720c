package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.failover.LegacyQuarantine.Accusation;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member publishes to its peers through the link layer, independently of the ring (totem-wire 17).
 *
 * @param isFast whether the node's ring uses fast eviction, so that the node gives up quorum in time when it is
 *     isolated
 * @param isTokenOverdue whether the token has been missing for so long that the node may evict a member
 * @param hasMajority whether the responsive members of the node's ring are quorate
 * @param isDegraded whether the node recently paused or had bad paths to a majority, so that it cannot judge others
 * @param wantsNotes whether the node needs fresh notes from its peers to decide whether to quarantine itself
 * @param toggle alternates while a peer wants notes, because the link layer sends a note promptly only if it has
 *     changed
 * @param ringSequence the sequence number of the node's installed ring
 * @param evictionMillis the node's own eviction time
 * @param quarantine why the node is quarantined, or null if it is not
 * @param remainingSeconds how much longer the links of the quarantined node must stay healthy
 * @param releases the nodes that an administrator of this node has released from quarantine
 * @param accusations the nodes with Corosync's timing that this node wants quarantined
 */
record RingNote(
        boolean isFast,
        boolean isTokenOverdue,
        boolean hasMajority,
        boolean isDegraded,
        boolean wantsNotes,
        boolean toggle,
        long ringSequence,
        long evictionMillis,
        @Nullable Reason quarantine,
        int remainingSeconds,
        List<Integer> releases,
        List<Accusation> accusations) {

    /** The placeholder for a node that has published no note. */
    static final RingNote NONE =
            new RingNote(false, false, false, false, false, false, 0, 0, null, 0, List.of(), List.of());

    static final int MAX_RELEASES = 8;
    static final int MAX_ACCUSATIONS = 8;

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 20;
    private static final int ACCUSATION_BYTES = 9;
    private static final int FAST = 1;
    private static final int TOKEN_OVERDUE = 2;
    private static final int MAJORITY = 4;
    private static final int DEGRADED = 8;
    private static final int FLAPPING = 16;
    private static final int SLOW = 32;
    private static final int WANTS_NOTES = 64;
    private static final int TOGGLE = 128;

    boolean isQuarantined() {
        return quarantine != null;
    }

    ByteBuffer encode() {
        int flags = (isFast ? FAST : 0)
                | (isTokenOverdue ? TOKEN_OVERDUE : 0)
                | (hasMajority ? MAJORITY : 0)
                | (isDegraded ? DEGRADED : 0)
                | (wantsNotes ? WANTS_NOTES : 0)
                | (toggle ? TOGGLE : 0)
                | flag(quarantine);
        ByteBuffer bytes = ByteBuffer.allocate(
                        HEADER_BYTES + Integer.BYTES * releases.size() + ACCUSATION_BYTES * accusations.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(VERSION)
                .put((byte) flags)
                .put((byte) releases.size())
                .put((byte) accusations.size())
                .putLong(ringSequence)
                .putInt((int) Math.min(evictionMillis, Integer.MAX_VALUE))
                .putInt(remainingSeconds);
        releases.forEach(bytes::putInt);
        for (Accusation accusation : accusations) {
            bytes.putInt(accusation.nodeId())
                    .put((byte) flag(accusation.reason()))
                    .putInt(accusation.remainingSeconds());
        }
        return bytes.flip();
    }

    /** Reads a note without modifying the buffer. Returns {@link #NONE} if it is malformed or has another version. */
    static RingNote decode(ByteBuffer note) {
        if (note.remaining() < HEADER_BYTES || note.get(note.position()) != VERSION) {
            return NONE;
        }
        ByteBuffer bytes = note.duplicate().order(ByteOrder.LITTLE_ENDIAN).position(note.position() + 1);
        int flags = bytes.get();
        int releaseCount = Byte.toUnsignedInt(bytes.get());
        int accusationCount = Byte.toUnsignedInt(bytes.get());
        long ringSequence = bytes.getLong();
        int evictionMillis = bytes.getInt();
        int remainingSeconds = bytes.getInt();
        if (bytes.remaining() < Integer.BYTES * releaseCount + ACCUSATION_BYTES * accusationCount
                || evictionMillis < 0
                || remainingSeconds < 0) {
            return NONE;
        }
        List<Integer> releases = new ArrayList<>(releaseCount);
        for (int i = 0; i < releaseCount; i++) {
            releases.add(bytes.getInt());
        }
        List<Accusation> accusations = new ArrayList<>(accusationCount);
        for (int i = 0; i < accusationCount; i++) {
            int nodeId = bytes.getInt();
            Reason reason = reason(bytes.get());
            int seconds = bytes.getInt();
            if (reason == null || seconds < 0) {
                return NONE;
            }
            accusations.add(new Accusation(nodeId, reason, seconds));
        }
        return new RingNote(
                (flags & FAST) != 0,
                (flags & TOKEN_OVERDUE) != 0,
                (flags & MAJORITY) != 0,
                (flags & DEGRADED) != 0,
                (flags & WANTS_NOTES) != 0,
                (flags & TOGGLE) != 0,
                ringSequence,
                evictionMillis,
                reason(flags),
                remainingSeconds,
                releases,
                accusations);
    }

    private static int flag(@Nullable Reason reason) {
        if (reason == null) {
            return 0;
        }
        return reason == Reason.FLAPPING ? FLAPPING : SLOW;
    }

    private static @Nullable Reason reason(int flags) {
        if ((flags & FLAPPING) != 0) {
            return Reason.FLAPPING;
        }
        return (flags & SLOW) != 0 ? Reason.SLOW : null;
    }
}
