package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** The regular token, for ordering, reliability and flow control (totem-wire 4). */
public final class OrfToken {
    /** Offset of the highest assigned sequence number. */
    public static final int SEQ_OFFSET = 13;
    /** Offset of the hop counter. */
    public static final int TOKEN_SEQ_OFFSET = 17;
    /** Offset of aru ("all received up to"). */
    public static final int ARU_OFFSET = 21;
    /** Offset of the id of the node that is furthest behind in receiving messages, or 0 if none is behind. */
    public static final int ARU_ADDR_OFFSET = 25;

    public static final int RING_OFFSET = 29;
    public static final int BACKLOG_OFFSET = 41;
    /** Offset of the flow control count. */
    public static final int FCC_OFFSET = 45;
    /** Offset of the flag that is set while a member still resends old messages during recovery. */
    public static final int RETRANS_FLG_OFFSET = 49;
    /** Offset of the number of retransmit requests. */
    public static final int RTR_ENTRIES_OFFSET = 53;
    /** Offset of the first retransmit request. */
    public static final int RTR_LIST_OFFSET = 57;
    /** Size in bytes of a retransmit request: a ring id and a sequence number. */
    public static final int RTR_ITEM_LENGTH = 16;
    /** Offset of the sequence number inside a request. */
    public static final int RTR_ITEM_SEQ_OFFSET = RingIdField.LENGTH;
    /** Maximum number of retransmit requests in a token. */
    public static final int MAX_RTR_ENTRIES = 30;
    /** Size in bytes of a token with a full retransmit list. */
    public static final int MAX_LENGTH = RTR_LIST_OFFSET + MAX_RTR_ENTRIES * RTR_ITEM_LENGTH;
    /** Size of the receiver's buffer. Longer tokens are dropped. */
    public static final int MAX_RECEIVED_BYTES = 1500;

    private OrfToken() {}

    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        if (length < RTR_LIST_OFFSET) {
            return ValidationResult.TRUNCATED;
        }
        if (length > MAX_RECEIVED_BYTES) {
            return ValidationResult.TOO_LONG;
        }
        int entries = rtrEntries(buffer, at);
        if (entries < 0 || entries > MAX_RTR_ENTRIES) {
            return ValidationResult.TOO_MANY_ENTRIES;
        }
        return length < length(entries) ? ValidationResult.TRUNCATED : ValidationResult.ACCEPTED;
    }

    /** Returns the length in bytes of a token with this number of retransmit requests. */
    public static int length(int rtrEntries) {
        return RTR_LIST_OFFSET + rtrEntries * RTR_ITEM_LENGTH;
    }

    /** Writes the first token of a new ring (protocol rule R-6). */
    public static void putFirst(ByteBuffer buffer, int at, int nodeId, int seq, int tokenSeq, RingId ringId) {
        Header.put(buffer, at, MessageType.ORF_TOKEN, (byte) 0, nodeId, 0);
        seq(buffer, at, seq);
        tokenSeq(buffer, at, tokenSeq);
        aru(buffer, at, seq - 1);
        aruAddr(buffer, at, nodeId);
        RingIdField.put(buffer, at + RING_OFFSET, ringId);
        backlog(buffer, at, 0);
        fcc(buffer, at, 0);
        retransFlg(buffer, at, 0);
        rtrEntries(buffer, at, 0);
    }

    /** Returns the highest sequence number assigned on the ring. */
    public static int seq(ByteBuffer buffer, int at) {
        return buffer.getInt(at + SEQ_OFFSET);
    }

    public static void seq(ByteBuffer buffer, int at, int seq) {
        buffer.putInt(at + SEQ_OFFSET, seq);
    }

    /** Returns the hop counter, which each member increments, so that duplicate tokens can be detected. */
    public static int tokenSeq(ByteBuffer buffer, int at) {
        return buffer.getInt(at + TOKEN_SEQ_OFFSET);
    }

    public static void tokenSeq(ByteBuffer buffer, int at, int tokenSeq) {
        buffer.putInt(at + TOKEN_SEQ_OFFSET, tokenSeq);
    }

    /** Returns aru, the sequence number up to which all members are known to have all messages. */
    public static int aru(ByteBuffer buffer, int at) {
        return buffer.getInt(at + ARU_OFFSET);
    }

    public static void aru(ByteBuffer buffer, int at, int aru) {
        buffer.putInt(at + ARU_OFFSET, aru);
    }

    /** Returns the node that lowered the token's aru ("all received up to") because it lacks a message, or 0. */
    public static int aruAddr(ByteBuffer buffer, int at) {
        return buffer.getInt(at + ARU_ADDR_OFFSET);
    }

    public static void aruAddr(ByteBuffer buffer, int at, int nodeId) {
        buffer.putInt(at + ARU_ADDR_OFFSET, nodeId);
    }

    /** Returns the sum of the lengths of the members' send queues. */
    public static int backlog(ByteBuffer buffer, int at) {
        return buffer.getInt(at + BACKLOG_OFFSET);
    }

    public static void backlog(ByteBuffer buffer, int at, int backlog) {
        buffer.putInt(at + BACKLOG_OFFSET, backlog);
    }

    /** Returns the number of messages sent during the last rotation. */
    public static int fcc(ByteBuffer buffer, int at) {
        return buffer.getInt(at + FCC_OFFSET);
    }

    public static void fcc(ByteBuffer buffer, int at, int fcc) {
        buffer.putInt(at + FCC_OFFSET, fcc);
    }

    /** Returns the recovery flag, which is non-zero while a member still has old messages to send. */
    public static int retransFlg(ByteBuffer buffer, int at) {
        return buffer.getInt(at + RETRANS_FLG_OFFSET);
    }

    public static void retransFlg(ByteBuffer buffer, int at, int flag) {
        buffer.putInt(at + RETRANS_FLG_OFFSET, flag);
    }

    /** Returns the number of retransmit requests. */
    public static int rtrEntries(ByteBuffer buffer, int at) {
        return buffer.getInt(at + RTR_ENTRIES_OFFSET);
    }

    public static void rtrEntries(ByteBuffer buffer, int at, int entries) {
        buffer.putInt(at + RTR_ENTRIES_OFFSET, entries);
    }

    /** Returns the buffer offset of a retransmit request, which starts with its ring id. */
    public static int rtrItem(int at, int index) {
        return at + RTR_LIST_OFFSET + index * RTR_ITEM_LENGTH;
    }

    /** Returns the sequence number of a retransmit request. */
    public static int rtrSeq(ByteBuffer buffer, int at, int index) {
        return buffer.getInt(rtrItem(at, index) + RTR_ITEM_SEQ_OFFSET);
    }

    /** Writes a retransmit request. */
    public static void putRtr(ByteBuffer buffer, int at, int index, RingId ringId, int seq) {
        int item = rtrItem(at, index);
        RingIdField.put(buffer, item, ringId);
        buffer.putInt(item + RTR_ITEM_SEQ_OFFSET, seq);
    }

    public static String describe(ByteBuffer buffer, int at) {
        StringBuilder text = new StringBuilder("token ring ")
                .append(RingIdField.describe(buffer, at + RING_OFFSET))
                .append(" from ")
                .append(Integer.toUnsignedString(Header.nodeId(buffer, at)))
                .append(" token_seq ")
                .append(Integer.toUnsignedString(tokenSeq(buffer, at)))
                .append(" seq ")
                .append(Integer.toUnsignedString(seq(buffer, at)))
                .append(" aru ")
                .append(Integer.toUnsignedString(aru(buffer, at)))
                .append(" by ")
                .append(Integer.toUnsignedString(aruAddr(buffer, at)))
                .append(" fcc ")
                .append(fcc(buffer, at))
                .append(" backlog ")
                .append(backlog(buffer, at))
                .append(" retrans ")
                .append(retransFlg(buffer, at))
                .append(" rtr [");
        for (int i = 0; i < rtrEntries(buffer, at); i++) {
            text.append(i == 0 ? "" : " ").append(Integer.toUnsignedString(rtrSeq(buffer, at, i)));
        }
        return text.append(']').toString();
    }
}
