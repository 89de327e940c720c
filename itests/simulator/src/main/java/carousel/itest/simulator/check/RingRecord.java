package carousel.itest.simulator.check;

import carousel.api.totem.RingId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records one ring: its packets by sequence number, the messages that they complete, its tokens, and the nodes that
 * installed it with their previous rings. The order is taken from the wire, so it does not depend on any node's state.
 */
final class RingRecord {
    /** The results of {@link #notePacket} and {@link #noteToken}. */
    enum Seen {
        NEW,
        COPY,
        DIFFERENT,
        OUT_OF_SEQUENCE
    }

    final RingId id;
    /** The members that the commit token lists. */
    final List<Integer> members;
    /** The transitions of all nodes that installed this ring. */
    final List<RingTransition> installers = new ArrayList<>();
    /** The first transition from each previous ring. */
    final Map<RingRecord, RingTransition> firstFrom = new HashMap<>();
    /** The senders that began a message in this ring. No member may miss their later messages. */
    final Set<NodeLog> clean = new HashSet<>();
    /** The position at which the synchronisation completed (E-18), or -1 until then. */
    int synchronisedAt = -1;
    /** The number of packets sent, including retransmissions. */
    long sent;
    /** aru of the last token. */
    int aru;
    /** The sequence number up to which members may have discarded their copies of messages (T-4). */
    int released;

    /** aru of the first token, before the first message. */
    int firstAru;
    /** Whether it has had a token. */
    boolean hasTokens;

    private int firstSeq;
    private int packets;
    private long[] contents = new long[64];
    private int firstTokenSeq;
    private int tokens;
    private long[] tokenContents = new long[64];
    private int messages;
    private NodeLog[] senders = new NodeLog[64];
    private int[] numbers = new int[64];
    private byte[] kinds = new byte[64];

    private static final byte SYNC = 1;
    private static final byte CUT = 2;

    RingRecord(RingId id, List<Integer> members) {
        this.id = id;
        this.members = members;
    }

    /** A message with this number and content was sent. */
    Seen notePacket(int seq, long content) {
        if (packets == 0) {
            firstSeq = seq;
        }
        int index = seq - firstSeq;
        if (index < 0 || index > packets) {
            return Seen.OUT_OF_SEQUENCE;
        }
        if (index < packets) {
            return contents[index] == content ? Seen.COPY : Seen.DIFFERENT;
        }
        if (packets == contents.length) {
            contents = Arrays.copyOf(contents, 2 * packets);
        }
        contents[packets++] = content;
        return Seen.NEW;
    }

    /** Whether a message with this number was sent. */
    boolean hasPacket(int seq) {
        return packets > 0 && Integer.compareUnsigned(seq - firstSeq, packets) < 0;
    }

    /** The highest number sent. */
    int highSeq() {
        return firstSeq + packets - 1;
    }

    /** A token with this number and content was sent. */
    Seen noteToken(int tokenSeq, long content) {
        if (tokens == 0) {
            firstTokenSeq = tokenSeq;
        }
        int index = tokenSeq - firstTokenSeq;
        if (index < 0 || index > tokens) {
            return Seen.OUT_OF_SEQUENCE;
        }
        if (index < tokens) {
            return tokenContents[index] == content ? Seen.COPY : Seen.DIFFERENT;
        }
        if (tokens == tokenContents.length) {
            tokenContents = Arrays.copyOf(tokenContents, 2 * tokens);
        }
        tokenContents[tokens++] = content;
        return Seen.NEW;
    }

    /**
     * Records a message that a packet completes, and returns its position. If {@code cut} is set, members that joined
     * after its first fragment may miss it.
     */
    int addMessage(NodeLog sender, Stream stream, int number, boolean cut) {
        if (messages == numbers.length) {
            senders = Arrays.copyOf(senders, 2 * messages);
            numbers = Arrays.copyOf(numbers, 2 * messages);
            kinds = Arrays.copyOf(kinds, 2 * messages);
        }
        senders[messages] = sender;
        numbers[messages] = number;
        kinds[messages] = (byte) ((stream == Stream.SYNCHRONISATION ? SYNC : 0) | (cut ? CUT : 0));
        return messages++;
    }

    /** How many messages there are. */
    int messages() {
        return messages;
    }

    NodeLog sender(int position) {
        return senders[position];
    }

    boolean isCut(int position) {
        return (kinds[position] & CUT) != 0;
    }

    boolean isAt(int position, Stream stream, int sender, int incarnation, int number) {
        return numbers[position] == number
                && senders[position].node == sender
                && senders[position].incarnation == incarnation
                && ((kinds[position] & SYNC) != 0) == (stream == Stream.SYNCHRONISATION);
    }

    String describe(int position) {
        return MessageName.of(
                (kinds[position] & SYNC) != 0,
                senders[position].node,
                senders[position].incarnation,
                numbers[position]);
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
