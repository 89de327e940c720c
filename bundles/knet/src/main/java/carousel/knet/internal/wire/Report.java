package carousel.knet.internal.wire;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.Knet;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's measurements of some of its peers (knet-connectivity 2.3). Every packet is complete in itself.
 *
 * <pre>
 * 6 time (8) | 14 start (8) | 22 config version (8) | 30 config digest (4) | 34 pauses (4) | 38 last pause (4)
 *     | 42 age of last pause (4) | 46 note length | 47 note | entries
 * entry: 0 peer (2) | 2 kind | 3 route | 4 relay (2) | 6 unanswered (4) | 10 flags | 11 link count | 12 links
 * link:  0 number | 1 state | 2 loss | 3 flags | 4 round trip (4) | 8 data MTU (2)
 * </pre>
 */
public final class Report {
    /**
     * The maximum length of a report packet. Even with a relay header and the longest HMAC, it fits the smallest MTU.
     */
    public static final int MAX_BYTES = 380;

    private static final int COMMON_HEADER_BYTES = 6;
    private static final int NOTE_LENGTH_OFFSET = 46;
    private static final int NOTE_OFFSET = 47;
    private static final int ENTRY_BYTES = 12;
    private static final int LINK_BYTES = 10;
    private static final int KEY_MISMATCH = 1;
    private static final int CAN_RELAY = 2;
    private static final int DROPS_LARGE_PACKETS = 1;

    // The position in each list is the code on the wire.
    private static final List<PeerKind> KINDS =
            List.of(PeerKind.UNKNOWN, PeerKind.COROSYNC, PeerKind.CAROUSEL_WITHOUT_REPORTS, PeerKind.CAROUSEL);
    private static final List<Route> ROUTES = List.of(Route.NONE, Route.DIRECT, Route.RELAYED);
    private static final List<PathState> STATES =
            List.of(PathState.UP, PathState.RECEIVE_ONLY, PathState.SILENT, PathState.DISABLED);

    /**
     * The state of the sender, which every packet repeats.
     *
     * @param timeNanos the time of sending on the sender's clock, which orders its reports
     * @param startNanos the time at which the sender started, which identifies its process
     * @param note a read-only buffer
     */
    public record Sender(
            long timeNanos,
            long startNanos,
            long configVersion,
            int configDigest,
            int pauseCount,
            long lastPauseMillis,
            long lastPauseAgeMillis,
            ByteBuffer note) {}

    /**
     * The measurements of one peer.
     *
     * @param canRelay whether the sender has a healthy link over which it can forward packets to the peer
     */
    public record Entry(PeerReport peer, boolean canRelay) {}

    private Report() {}

    /** Clears the buffer and writes everything that precedes the entries. */
    public static void begin(ByteBuffer buffer, int node, Sender sender) {
        buffer.clear();
        Header.put(buffer, 0, Header.TYPE_REPORT, node);
        buffer.position(COMMON_HEADER_BYTES)
                .putLong(sender.timeNanos())
                .putLong(sender.startNanos())
                .putLong(sender.configVersion())
                .putInt(sender.configDigest())
                .putInt(sender.pauseCount())
                .putInt(saturated(sender.lastPauseMillis()))
                .putInt(saturated(sender.lastPauseAgeMillis()))
                .put((byte) sender.note().remaining())
                .put(sender.note().duplicate());
    }

    /** Appends an entry. Returns false, without writing, if the packet has no space for it. */
    public static boolean append(ByteBuffer buffer, Entry entry) {
        PeerReport peer = entry.peer();
        if (buffer.position() + ENTRY_BYTES + peer.links().size() * LINK_BYTES > MAX_BYTES) {
            return false;
        }
        buffer.putShort((short) peer.nodeId())
                .put((byte) KINDS.indexOf(peer.kind()))
                .put((byte) ROUTES.indexOf(peer.route()))
                .putShort((short) peer.relayNodeId())
                .putInt(saturated(peer.unansweredMillis()))
                .put((byte) ((peer.keyMismatch() ? KEY_MISMATCH : 0) | (entry.canRelay() ? CAN_RELAY : 0)))
                .put((byte) peer.links().size());
        for (PathReport link : peer.links()) {
            buffer.put((byte) link.linkNumber())
                    .put((byte) STATES.indexOf(link.state()))
                    .put((byte) link.lossPercent())
                    .put((byte) (link.dropsLargePackets() ? DROPS_LARGE_PACKETS : 0))
                    .putInt(saturated(link.roundTripMicros()))
                    .putShort((short) Math.max(0, link.dataMtuBytes()));
        }
        return true;
    }

    /** Validates all lengths and codes, so that {@link #sender} and {@link #entries} cannot fail. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        if (length < NOTE_OFFSET || length > MAX_BYTES || noteLength(buffer, at) > Connectivity.MAX_NOTE_BYTES) {
            return PacketCheck.BAD_REPORT;
        }
        int end = at + length;
        int entry = at + NOTE_OFFSET + noteLength(buffer, at);
        while (entry + ENTRY_BYTES <= end) {
            int next = nextEntry(buffer, entry);
            if (next > end || !isValidEntry(buffer, entry, next)) {
                return PacketCheck.BAD_REPORT;
            }
            entry = next;
        }
        return entry == end ? PacketCheck.ACCEPTED : PacketCheck.BAD_REPORT;
    }

    private static boolean isValidEntry(ByteBuffer buffer, int entry, int end) {
        int previousNumber = -1;
        for (int link = entry + ENTRY_BYTES; link < end; link += LINK_BYTES) {
            int number = Header.unsignedByte(buffer, link);
            if (number <= previousNumber
                    || number >= Knet.MAX_LINKS
                    || Header.unsignedByte(buffer, link + 1) >= STATES.size()
                    || Header.unsignedByte(buffer, link + 2) > 100) {
                return false;
            }
            previousNumber = number;
        }
        return Header.unsignedByte(buffer, entry + 2) < KINDS.size()
                && Header.unsignedByte(buffer, entry + 3) < ROUTES.size();
    }

    /** Reads the state of the sender from a valid packet. */
    public static Sender sender(ByteBuffer buffer, int at) {
        byte[] note = new byte[noteLength(buffer, at)];
        buffer.get(at + NOTE_OFFSET, note);
        return new Sender(
                buffer.getLong(at + 6),
                buffer.getLong(at + 14),
                buffer.getLong(at + 22),
                buffer.getInt(at + 30),
                nonNegativeInt(buffer, at + 34),
                nonNegativeInt(buffer, at + 38),
                nonNegativeInt(buffer, at + 42),
                ByteBuffer.wrap(note).asReadOnlyBuffer());
    }

    /** Reads the entries of a valid packet. */
    public static List<Entry> entries(ByteBuffer buffer, int at, int length) {
        List<Entry> entries = new ArrayList<>();
        for (int entry = at + NOTE_OFFSET + noteLength(buffer, at);
                entry < at + length;
                entry = nextEntry(buffer, entry)) {
            List<PathReport> links = new ArrayList<>();
            for (int link = entry + ENTRY_BYTES; link < nextEntry(buffer, entry); link += LINK_BYTES) {
                links.add(new PathReport(
                        buffer.get(link),
                        STATES.get(buffer.get(link + 1)),
                        buffer.get(link + 2),
                        nonNegativeInt(buffer, link + 4),
                        Header.unsignedShort(buffer, link + 8),
                        (buffer.get(link + 3) & DROPS_LARGE_PACKETS) != 0));
            }
            int flags = buffer.get(entry + 10);
            PeerReport peer = new PeerReport(
                    Header.unsignedShort(buffer, entry),
                    KINDS.get(buffer.get(entry + 2)),
                    ROUTES.get(buffer.get(entry + 3)),
                    Header.unsignedShort(buffer, entry + 4),
                    nonNegativeInt(buffer, entry + 6),
                    (flags & KEY_MISMATCH) != 0,
                    links);
            entries.add(new Entry(peer, (flags & CAN_RELAY) != 0));
        }
        return entries;
    }

    private static int nextEntry(ByteBuffer buffer, int entry) {
        return entry + ENTRY_BYTES + Header.unsignedByte(buffer, entry + 11) * LINK_BYTES;
    }

    private static int noteLength(ByteBuffer buffer, int at) {
        return Header.unsignedByte(buffer, at + NOTE_LENGTH_OFFSET);
    }

    private static int nonNegativeInt(ByteBuffer buffer, int at) {
        return Math.max(0, buffer.getInt(at));
    }

    private static int saturated(long value) {
        return (int) Math.min(value, Integer.MAX_VALUE);
    }
}
