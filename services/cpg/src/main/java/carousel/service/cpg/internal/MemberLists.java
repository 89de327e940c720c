package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the member list of a group, which a parent sends to its satellites in a compact form of 8 bytes per member.
 * The message has the type of a CPG join list and the nonexistent node 0 as its sender. It is never sent on the ring.
 *
 * <pre>
 * name @16, then entries of 8 from @152: u32 node @0, u32 pid @4
 * </pre>
 */
final class MemberLists {
    static final int SENDER = 0;

    private static final int ENTRIES = 152;
    private static final int ENTRY_BYTES = 8;
    private static final int MAX_ENTRIES = 8192;

    private MemberLists() {}

    static boolean isMemberList(int function, int senderNodeId) {
        return function == CpgMessages.JOINLIST && senderNodeId == SENDER;
    }

    /** Splits the members into lists of limited length, which the satellite merges. */
    static List<ByteBuffer> of(GroupName group, List<GroupMember> members) {
        List<ByteBuffer> lists = new ArrayList<>();
        for (int from = 0; from < members.size(); from += MAX_ENTRIES) {
            int count = Math.min(MAX_ENTRIES, members.size() - from);
            ByteBuffer list = CpgMessages.named(CpgMessages.JOINLIST, group, ENTRIES + count * ENTRY_BYTES)
                    .position(ENTRIES);
            for (int i = 0; i < count; i++) {
                GroupMember member = members.get(from + i);
                list.putInt(member.nodeId()).putInt(member.processId());
            }
            lists.add(list.flip());
        }
        return lists;
    }

    /** Returns why the list is invalid, or null if it is valid. */
    static @Nullable String validate(ByteBuffer list) {
        int entryBytes = list.remaining() - ENTRIES;
        return entryBytes < 0 || entryBytes % ENTRY_BYTES != 0
                ? "length " + list.remaining() + " is not a header of " + ENTRIES + " bytes plus a multiple of "
                        + ENTRY_BYTES
                : CpgMessages.nameError(list);
    }

    static void forEach(ByteBuffer list, Consumer<GroupMember> action) {
        for (int at = list.position() + ENTRIES; at < list.limit(); at += ENTRY_BYTES) {
            action.accept(new GroupMember(list.getInt(at), list.getInt(at + Integer.BYTES)));
        }
    }
}
