package carousel.shell.internal.cpgtool;

import carousel.api.cpg.GroupMember;
import java.util.List;

/** A member of a process group in JSON, where its ids are unsigned. */
record MemberJson(long nodeId, long processId) {
    static MemberJson of(GroupMember member) {
        return new MemberJson(Integer.toUnsignedLong(member.nodeId()), Integer.toUnsignedLong(member.processId()));
    }

    static List<MemberJson> of(List<GroupMember> members) {
        return members.stream().map(MemberJson::of).toList();
    }
}
