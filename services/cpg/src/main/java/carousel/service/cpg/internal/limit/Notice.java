package carousel.service.cpg.internal.limit;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Announces members that a node is about to add to a group. Corosync daemons do not see it (services reference 2.5).
 *
 * <pre>
 * u8 kind, u8 length of the name, the name, u32 group size, u8 count, then for each member: u32 node, u32 pid
 * </pre>
 *
 * @param groupSize the number of members that the sender knows in the group
 * @param members at most {@link Cpg#MAX_GROUP_MEMBERS}
 */
public record Notice(Kind kind, GroupName group, int groupSize, List<GroupMember> members) {
    /** The purpose of a notice. */
    public enum Kind {
        /** Requests a place for one member, whose join follows if the group has one. */
        RESERVATION,
        /** Names the members that the sender wants to list in this synchronisation. */
        CANDIDATES
    }

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final int FIXED_BYTES = 7;
    private static final int MEMBER_BYTES = 8;
    private static final int MAX_PAYLOAD_BYTES = 1 << 16;

    /** Packs notices into as few payloads as possible. */
    public static List<ByteBuffer> encode(List<Notice> notices) {
        int remainingBytes = 0;
        for (Notice notice : notices) {
            remainingBytes += notice.sizeBytes();
        }
        List<ByteBuffer> payloads = new ArrayList<>();
        int next = 0;
        while (next < notices.size()) {
            ByteBuffer payload = ByteBuffer.allocate(Math.min(remainingBytes, MAX_PAYLOAD_BYTES));
            while (next < notices.size() && notices.get(next).sizeBytes() <= payload.remaining()) {
                notices.get(next++).writeTo(payload);
            }
            remainingBytes -= payload.position();
            payloads.add(payload.flip());
        }
        return payloads;
    }

    private int sizeBytes() {
        return FIXED_BYTES + group.length() + members.size() * MEMBER_BYTES;
    }

    private void writeTo(ByteBuffer out) {
        out.put((byte) KINDS.indexOf(kind)).put((byte) group.length()).put(group.bytes());
        out.putInt(groupSize).put((byte) members.size());
        for (GroupMember member : members) {
            out.putInt(member.nodeId()).putInt(member.processId());
        }
    }

    /** Reads the notices of a big-endian payload. Returns none if it is malformed. */
    public static List<Notice> decode(ByteBuffer payload) {
        List<Notice> notices = new ArrayList<>();
        try {
            while (payload.hasRemaining()) {
                int kind = Byte.toUnsignedInt(payload.get());
                byte[] name = new byte[Byte.toUnsignedInt(payload.get())];
                if (kind >= KINDS.size() || name.length > Cpg.MAX_GROUP_NAME_BYTES) {
                    return List.of();
                }
                int groupSize = payload.get(name).getInt();
                List<GroupMember> members = new ArrayList<>();
                for (int count = Byte.toUnsignedInt(payload.get()); count > 0; count--) {
                    members.add(new GroupMember(payload.getInt(), payload.getInt()));
                }
                notices.add(new Notice(KINDS.get(kind), GroupName.of(name), groupSize, members));
            }
            return List.copyOf(notices);
        } catch (BufferUnderflowException _) {
            return List.of();
        }
    }
}
