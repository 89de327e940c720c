package carousel.itest.simulator.command;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.RingId;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.GroupHeader;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.Mcast;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.PackedMessages;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.StringJoiner;
import java.util.TreeSet;

/** Describes Totem datagrams in plain words for {@link StoryWriter}. */
final class DatagramDescriptions {
    private DatagramDescriptions() {}

    static String join(ByteBuffer join) {
        String candidates = ids(join, Join.procList(0), Join.procEntries(join, 0));
        String failed = ids(join, Join.failedList(join, 0), Join.failedEntries(join, 0));
        if (Join.isLeave(join, 0)) {
            return "join: leaving";
        }
        return "join: candidates " + candidates + (failed.equals("{}") ? "" : ", failed " + failed);
    }

    static String commitToken(ByteBuffer token) {
        int entries = CommitToken.addrEntries(token, 0);
        String ring = "commit token for ring " + ring(token, CommitToken.RING_OFFSET) + " of "
                + ids(token, CommitToken.ADDR_OFFSET, entries);
        return CommitToken.tokenSeq(token, 0) > entries
                ? ring + ", second round"
                : ring + ", entries of " + ids(token, CommitToken.ADDR_OFFSET, CommitToken.membIndex(token, 0));
    }

    /** Describes what is notable about a token. Returns an empty string for an ordinary token. */
    static String token(ByteBuffer token, boolean isRepeated) {
        StringJoiner text = new StringJoiner(", ");
        if (isRepeated) {
            text.add("retransmitted token");
        } else if (OrfToken.tokenSeq(token, 0) == 0) {
            text.add("first token of ring " + ring(token, OrfToken.RING_OFFSET));
        }
        StringJoiner missing = new StringJoiner(" ");
        for (int i = 0; i < OrfToken.rtrEntries(token, 0); i++) {
            missing.add(Integer.toUnsignedString(OrfToken.rtrSeq(token, 0, i)));
        }
        if (missing.length() > 0) {
            text.add("the token requests message " + missing);
        }
        return text.toString();
    }

    static String message(ByteBuffer message, int at) {
        return "message " + Integer.toUnsignedString(Mcast.seq(message, at)) + " of ring "
                + ring(message, at + Mcast.RING_OFFSET);
    }

    static boolean isEncapsulated(ByteBuffer message) {
        return Header.encapsulated(message, 0) == Header.ENCAPSULATED;
    }

    /** Whether a datagram has nothing but messages of the synchronisation. */
    static boolean isSynchronisation(ByteBuffer message, int at, int length) {
        int packet = at + Mcast.LENGTH;
        if (!PackedMessages.isValid(message, packet, length - Mcast.LENGTH)
                || PackedMessages.continuation(message, packet) != 0) {
            return false;
        }
        int count = PackedMessages.messageCount(message, packet);
        int next = packet + PackedMessages.headerLength(count);
        for (int i = 0; i < count; i++) {
            int bytes = PackedMessages.messageLength(message, packet, i);
            if (GroupHeader.length(message, next, bytes) == GroupHeader.MALFORMED
                    || GroupHeader.group(message, next) != MessageGroup.SYNC) {
                return false;
            }
            next += bytes;
        }
        return true;
    }

    static RingId ring(ByteBuffer datagram, int at) {
        return RingIdField.get(datagram, at);
    }

    /** Node ids as {@code {1 2 3}}, in ascending order. */
    static String ids(Collection<Integer> nodes) {
        StringJoiner text = new StringJoiner(" ", "{", "}");
        new TreeSet<>(nodes).forEach(node -> text.add(Integer.toUnsignedString(node)));
        return text.toString();
    }

    private static String ids(ByteBuffer datagram, int at, int count) {
        TreeSet<Integer> nodes = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            nodes.add(datagram.getInt(at + i * Integer.BYTES));
        }
        return ids(nodes);
    }
}
