package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state that a member publishes to its peers through the link layer, independently of the ring (totem-wire 17).
 *
 * @param isFast whether the node's ring uses fast eviction, and the lease if its quorum rule has one
 * @param hasMajority whether the responsive members of the node's ring are quorate
 * @param isDegraded whether the node has bad paths to a majority, so that its peers' bad paths are not their fault
 * @param hasDiscardedPromises whether the node discarded all promises when it installed its ring
 * @param hasLeftForItsPaths whether the node left its previous ring because its paths blocked delivery
 * @param gap what the node reports about a message that its ring keeps retransmitting
 * @param ringSequence the sequence number of the node's installed ring
 * @param evictionMillis the node's own eviction time
 * @param processId a value that changes when the node restarts
 * @param releases the nodes that an administrator of this node has released from quarantine
 * @param requests the nodes that this node wants quarantined
 * @param loweredMajority the votes that make the node quorate if its expected votes have been lowered, otherwise 0
 * @param releasedThroughRing the ring up to which an absent node has discarded its promises, by node id. Entries that do
 *     not fit are left out, which only costs a wait
 */
record RingNote(
        boolean isFast,
        boolean hasMajority,
        boolean isDegraded,
        boolean hasDiscardedPromises,
        boolean hasLeftForItsPaths,
        MessageGap.Report gap,
        long ringSequence,
        long evictionMillis,
        long processId,
        List<Integer> releases,
        List<QuarantinedNode> requests,
        long loweredMajority,
        Map<Integer, Long> releasedThroughRing) {
    /** The placeholder for a node that has published no note. */
    static final RingNote NONE = new RingNote(
            false, false, false, false, false, MessageGap.Report.NONE, 0, 0, 0, List.of(), List.of(), 0, Map.of());

    static final int MAX_RELEASES = 6;
    static final int MAX_REQUESTS = 8;

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 20;
    private static final int REQUEST_BYTES = 9;
    private static final int TRAILER_BYTES = 9;
    private static final int RELEASED_RING_BYTES = 12;

    // The flags of the header. The others are reserved, and stay clear.
    private static final int MAJORITY = 4;
    private static final int DEGRADED = 8;

    // The flags of a request.
    private static final int FLAPPING = 16;
    private static final int SLOW = 32;

    /** Always set together with {@link #SLOW}. */
    private static final int LOSES_MESSAGES = 64;

    // The flags of the trailer.
    private static final int FAST = 1;
    private static final int DISCARDED_PROMISES = 2;
    private static final int LEFT_FOR_ITS_PATHS = 4;
    private static final int GAP_RECEIVED = 8;
    private static final int GAP_MISSING = 16;
    private static final int GAP_LEFT = GAP_RECEIVED | GAP_MISSING;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(Connectivity.MAX_NOTE_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(VERSION)
                .put((byte) ((hasMajority ? MAJORITY : 0) | (isDegraded ? DEGRADED : 0)))
                .put((byte) releases.size())
                .put((byte) requests.size())
                .putLong(ringSequence)
                .putInt((int) Math.min(evictionMillis, Integer.MAX_VALUE))
                .putInt((int) loweredMajority);
        releases.forEach(bytes::putInt);
        for (QuarantinedNode request : requests) {
            bytes.putInt(request.nodeId()).put((byte) flag(request.reason())).putInt((int)
                    TimeUnit.MILLISECONDS.toSeconds(request.remainingMillis()));
        }
        int flags = (isFast ? FAST : 0)
                | (hasDiscardedPromises ? DISCARDED_PROMISES : 0)
                | (hasLeftForItsPaths ? LEFT_FOR_ITS_PATHS : 0)
                | gapFlags();
        bytes.put((byte) flags).putLong(processId);
        for (Map.Entry<Integer, Long> entry : releasedThroughRing.entrySet()) {
            if (bytes.remaining() >= RELEASED_RING_BYTES) {
                bytes.putInt(entry.getKey()).putLong(entry.getValue());
            }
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
        int requestCount = Byte.toUnsignedInt(bytes.get());
        long ringSequence = bytes.getLong();
        int evictionMillis = bytes.getInt();
        long loweredMajority = Integer.toUnsignedLong(bytes.getInt());
        if (bytes.remaining() < Integer.BYTES * releaseCount + REQUEST_BYTES * requestCount + TRAILER_BYTES
                || evictionMillis < 0) {
            return NONE;
        }
        List<Integer> releases = new ArrayList<>(releaseCount);
        for (int i = 0; i < releaseCount; i++) {
            releases.add(bytes.getInt());
        }
        List<QuarantinedNode> requests = new ArrayList<>(requestCount);
        for (int i = 0; i < requestCount; i++) {
            int nodeId = bytes.getInt();
            Reason reason = reason(bytes.get());
            int seconds = bytes.getInt();
            if (reason == null || seconds < 0) {
                return NONE;
            }
            requests.add(new QuarantinedNode(nodeId, reason, TimeUnit.SECONDS.toMillis(seconds)));
        }
        int trailerFlags = bytes.get();
        long processId = bytes.getLong();
        Map<Integer, Long> releasedThroughRing = new TreeMap<>();
        while (bytes.remaining() >= RELEASED_RING_BYTES) {
            releasedThroughRing.put(bytes.getInt(), bytes.getLong());
        }
        return new RingNote(
                (trailerFlags & FAST) != 0,
                (flags & MAJORITY) != 0,
                (flags & DEGRADED) != 0,
                (trailerFlags & DISCARDED_PROMISES) != 0,
                (trailerFlags & LEFT_FOR_ITS_PATHS) != 0,
                gap(trailerFlags),
                ringSequence,
                evictionMillis,
                processId,
                releases,
                requests,
                loweredMajority,
                releasedThroughRing);
    }

    private int gapFlags() {
        return switch (gap) {
            case NONE -> 0;
            case RECEIVED -> GAP_RECEIVED;
            case MISSING -> GAP_MISSING;
            case LEFT -> GAP_LEFT;
        };
    }

    private static MessageGap.Report gap(int trailerFlags) {
        return switch (trailerFlags & GAP_LEFT) {
            case GAP_RECEIVED -> MessageGap.Report.RECEIVED;
            case GAP_MISSING -> MessageGap.Report.MISSING;
            case GAP_LEFT -> MessageGap.Report.LEFT;
            default -> MessageGap.Report.NONE;
        };
    }

    private static int flag(Reason reason) {
        return switch (reason) {
            case FLAPPING -> FLAPPING;
            case SLOW -> SLOW;
            case LOSES_MESSAGES -> SLOW | LOSES_MESSAGES;
        };
    }

    private static @Nullable Reason reason(int flags) {
        if ((flags & FLAPPING) != 0) {
            return Reason.FLAPPING;
        }
        if ((flags & LOSES_MESSAGES) != 0) {
            return Reason.LOSES_MESSAGES;
        }
        return (flags & SLOW) != 0 ? Reason.SLOW : null;
    }
}
