package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** The commit token, which carries the agreed membership around the new ring twice (totem-wire 8). */
public final class CommitToken {
    /** Offset of the hop counter. */
    public static final int TOKEN_SEQ_OFFSET = 13;
    /** Offset of the id of the ring being formed. */
    public static final int RING_OFFSET = 17;
    /** Offset of an unused flag. */
    public static final int RETRANS_FLG_OFFSET = 29;
    /** Offset of the number of members that have filled in their entry. */
    public static final int MEMB_INDEX_OFFSET = 33;
    /** Offset of the number of members. */
    public static final int ADDR_ENTRIES_OFFSET = 37;
    /** Offset of the list of member node ids. It is followed by one entry per member, which describes its old ring. */
    public static final int ADDR_OFFSET = 41;
    /** Size in bytes of a node id in the member list. */
    public static final int ADDR_LENGTH = 4;
    /** Offset of the old ring id in an entry. */
    public static final int ENTRY_RING_OFFSET = 0;
    /** Offset in a member's entry: the sequence number up to which the member has all messages of its old ring. */
    public static final int ENTRY_ARU_OFFSET = 12;
    /** Offset in a member's entry: the sequence number of the last message that the member delivered. */
    public static final int ENTRY_HIGH_DELIVERED_OFFSET = 16;
    /** Offset in a member's entry: a flag that is set if the member has received all messages of its old ring. */
    public static final int ENTRY_RECEIVED_FLG_OFFSET = 20;

    public static final int ENTRY_LENGTH = 24;

    private CommitToken() {}

    /** Validates the fields after the common header, including the address order and the index (simulator scenario 63). */
    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        if (length < ADDR_OFFSET) {
            return ValidationResult.TRUNCATED;
        }
        int entries = addrEntries(buffer, at);
        if (Integer.compareUnsigned(entries, Header.MAX_MEMBERS) > 0) {
            return ValidationResult.TOO_MANY_ENTRIES;
        }
        if (length < length(entries)) {
            return ValidationResult.TRUNCATED;
        }
        int index = membIndex(buffer, at);
        if (entries == 0
                || index < 0
                || index > entries
                || addr(buffer, at, 0) != RingIdField.representative(buffer, at + RING_OFFSET)) {
            return ValidationResult.INCONSISTENT;
        }
        for (int i = 1; i < entries; i++) {
            if (Integer.compareUnsigned(addr(buffer, at, i - 1), addr(buffer, at, i)) >= 0) {
                return ValidationResult.INCONSISTENT;
            }
        }
        return ValidationResult.ACCEPTED;
    }

    /** Returns the length in bytes of a commit token for this number of members. */
    public static int length(int addrEntries) {
        return ADDR_OFFSET + (ADDR_LENGTH + ENTRY_LENGTH) * addrEntries;
    }

    /** Writes all fields before the member list. */
    public static void put(
            ByteBuffer buffer, int at, int nodeId, int tokenSeq, RingId ringId, int membIndex, int addrEntries) {
        Header.put(buffer, at, MessageType.COMMIT_TOKEN, (byte) 0, nodeId, 0);
        buffer.putInt(at + TOKEN_SEQ_OFFSET, tokenSeq);
        RingIdField.put(buffer, at + RING_OFFSET, ringId);
        buffer.putInt(at + RETRANS_FLG_OFFSET, 0);
        buffer.putInt(at + MEMB_INDEX_OFFSET, membIndex);
        buffer.putInt(at + ADDR_ENTRIES_OFFSET, addrEntries);
    }

    /** Returns the hop counter, which is 1 on the first hop. */
    public static int tokenSeq(ByteBuffer buffer, int at) {
        return buffer.getInt(at + TOKEN_SEQ_OFFSET);
    }

    public static void tokenSeq(ByteBuffer buffer, int at, int tokenSeq) {
        buffer.putInt(at + TOKEN_SEQ_OFFSET, tokenSeq);
    }

    /** Returns the number of members that have filled in their entry. */
    public static int membIndex(ByteBuffer buffer, int at) {
        return buffer.getInt(at + MEMB_INDEX_OFFSET);
    }

    public static void membIndex(ByteBuffer buffer, int at, int index) {
        buffer.putInt(at + MEMB_INDEX_OFFSET, index);
    }

    /** Returns the number of members. */
    public static int addrEntries(ByteBuffer buffer, int at) {
        return buffer.getInt(at + ADDR_ENTRIES_OFFSET);
    }

    /** Returns a member's node id. */
    public static int addr(ByteBuffer buffer, int at, int index) {
        return buffer.getInt(at + ADDR_OFFSET + ADDR_LENGTH * index);
    }

    public static void addr(ByteBuffer buffer, int at, int index, int nodeId) {
        buffer.putInt(at + ADDR_OFFSET + ADDR_LENGTH * index, nodeId);
    }

    /** Returns the buffer offset of a member's entry, which starts with its old ring id. */
    public static int entry(ByteBuffer buffer, int at, int index) {
        return at + ADDR_OFFSET + ADDR_LENGTH * addrEntries(buffer, at) + ENTRY_LENGTH * index;
    }

    /** Writes a member's entry, which describes its state in its old ring. */
    public static void putEntry(
            ByteBuffer buffer, int entry, RingId oldRing, int aru, int highDelivered, boolean receivedFlag) {
        RingIdField.put(buffer, entry + ENTRY_RING_OFFSET, oldRing);
        buffer.putInt(entry + ENTRY_ARU_OFFSET, aru);
        buffer.putInt(entry + ENTRY_HIGH_DELIVERED_OFFSET, highDelivered);
        receivedFlag(buffer, entry, receivedFlag);
    }

    /** Returns the sequence number up to which the member has all messages of its old ring. */
    public static int aru(ByteBuffer buffer, int entry) {
        return buffer.getInt(entry + ENTRY_ARU_OFFSET);
    }

    /** Returns the last sequence number that the member delivered. */
    public static int highDelivered(ByteBuffer buffer, int entry) {
        return buffer.getInt(entry + ENTRY_HIGH_DELIVERED_OFFSET);
    }

    /** Returns whether the member has all messages of its old ring. */
    public static boolean receivedFlag(ByteBuffer buffer, int entry) {
        return buffer.getInt(entry + ENTRY_RECEIVED_FLG_OFFSET) != 0;
    }

    public static void receivedFlag(ByteBuffer buffer, int entry, boolean flag) {
        buffer.putInt(entry + ENTRY_RECEIVED_FLG_OFFSET, flag ? 1 : 0);
    }

    public static String describe(ByteBuffer buffer, int at) {
        StringBuilder text = new StringBuilder("commit token ring ")
                .append(RingIdField.describe(buffer, at + RING_OFFSET))
                .append(" from ")
                .append(Integer.toUnsignedString(Header.nodeId(buffer, at)))
                .append(" token_seq ")
                .append(tokenSeq(buffer, at))
                .append(" filled ")
                .append(membIndex(buffer, at))
                .append(" members ");
        Join.appendList(text, buffer, at + ADDR_OFFSET, addrEntries(buffer, at));
        for (int i = 0; i < membIndex(buffer, at); i++) {
            int entry = entry(buffer, at, i);
            text.append(" (")
                    .append(RingIdField.describe(buffer, entry))
                    .append(" aru ")
                    .append(Integer.toUnsignedString(aru(buffer, entry)))
                    .append(" delivered ")
                    .append(Integer.toUnsignedString(highDelivered(buffer, entry)))
                    .append(receivedFlag(buffer, entry) ? ")" : " gap)");
        }
        return text.toString();
    }
}
