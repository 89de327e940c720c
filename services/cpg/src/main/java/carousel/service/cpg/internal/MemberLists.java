package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.internal.cpg.CpgWireFormat;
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
 * name @16, u32 kind @20 (in the name's padding), then entries of 8 from @152: u32 node @0, u32 pid @4
 * </pre>
 */
final class MemberLists {
    /** The purpose of a list. */
    enum Kind {
        /** The members of a group in the ring that is being reported. */
        STATE(0),
        /** Has no members. The ring that is being reported has only the groups to which the satellite has subscribed. */
        SUBSCRIPTIONS_ONLY(1),
        /** The members of a group to which the satellite has just subscribed. */
        SUBSCRIBED(2),
        /** The members of a group that the satellite has queried. */
        RESPONSE(3),
        /** Has no members, and the name from the query. */
        END_OF_RESPONSE(4),
        /** A process of the satellite for which the group has no place. A satellite of release 0.8.0 drops the list. */
        REJECTED(5),
        /** Has no members. After a move, the satellite has subscribed only to the groups that have one of its processes. */
        MOVED(6);

        /** The number in the message, which is also the index in {@link #KINDS}. */
        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    static final int SENDER = 0;

    /** The name in a query for all groups. The response also has a group that really has this name. */
    static final GroupName ALL_GROUPS = GroupName.of(new byte[0]);

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final int KIND = 20;
    private static final int ENTRIES = 152;
    private static final int ENTRY_BYTES = 8;
    private static final int MAX_ENTRIES = 8192;

    private MemberLists() {}

    static boolean isMemberList(int function, int senderNodeId) {
        return function == CpgMessages.JOINLIST && senderNodeId == SENDER;
    }

    /** Splits the members into lists of limited length, which the satellite merges. */
    static List<ByteBuffer> of(Kind kind, GroupName group, List<GroupMember> members) {
        List<ByteBuffer> lists = new ArrayList<>();
        for (int from = 0; from < members.size(); from += MAX_ENTRIES) {
            int count = Math.min(MAX_ENTRIES, members.size() - from);
            ByteBuffer list = CpgMessages.named(CpgMessages.JOINLIST, group, ENTRIES + count * ENTRY_BYTES)
                    .putInt(KIND, kind.number)
                    .position(ENTRIES);
            for (int i = 0; i < count; i++) {
                GroupMember member = members.get(from + i);
                list.putInt(member.nodeId()).putInt(member.processId());
            }
            lists.add(list.flip());
        }
        return lists;
    }

    /** Returns a list without members. */
    static ByteBuffer signal(Kind kind, GroupName group) {
        return CpgMessages.named(CpgMessages.JOINLIST, group, ENTRIES).putInt(KIND, kind.number);
    }

    static ByteBuffer rejection(GroupName group, GroupMember member) {
        return of(Kind.REJECTED, group, List.of(member)).getFirst();
    }

    /** Returns a satellite's query. It has the layout of a list without members. */
    static ByteBuffer query(GroupName group) {
        return CpgMessages.named(CpgWireFormat.MEMBERS_QUERY, group, ENTRIES);
    }

    static Kind kind(ByteBuffer list) {
        return KINDS.get(list.getInt(list.position() + KIND));
    }

    /** Returns why the list is invalid, or null if it is valid. */
    static @Nullable String validate(ByteBuffer list) {
        int entryBytes = list.remaining() - ENTRIES;
        if (entryBytes < 0 || entryBytes % ENTRY_BYTES != 0) {
            return "length " + list.remaining() + " is not a header of " + ENTRIES + " bytes plus a multiple of "
                    + ENTRY_BYTES;
        }
        int kind = list.getInt(list.position() + KIND);
        return kind < 0 || kind >= KINDS.size() ? "unknown kind " + kind : CpgMessages.nameError(list);
    }

    static void forEach(ByteBuffer list, Consumer<GroupMember> action) {
        for (int at = list.position() + ENTRIES; at < list.limit(); at += ENTRY_BYTES) {
            action.accept(new GroupMember(list.getInt(at), list.getInt(at + Integer.BYTES)));
        }
    }
}
