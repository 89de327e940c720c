package carousel.console.internal.query;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.util.List;
import java.util.SortedMap;

/**
 * The cluster's process groups.
 *
 * @param total the number of groups; {@code groups} may be truncated
 */
record GroupList(List<Group> groups, int total) {
    private static final int MAX_GROUPS = 1000;
    private static final int MAX_MEMBERS = 32;

    record Group(String name, int size, List<GroupMember> members) {}

    static GroupList of(SortedMap<GroupName, List<GroupMember>> groups) {
        return new GroupList(
                groups.entrySet().stream()
                        .limit(MAX_GROUPS)
                        .map(group -> group(group.getKey(), group.getValue()))
                        .toList(),
                groups.size());
    }

    /** Escapes NUL bytes, because C clients often include the terminator in a group name. */
    private static Group group(GroupName name, List<GroupMember> members) {
        return new Group(
                name.toString().replace("\0", "\\x00"),
                members.size(),
                members.subList(0, Math.min(members.size(), MAX_MEMBERS)));
    }
}
