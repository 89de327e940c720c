package carousel.ipc.internal.cpg;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.ipc.internal.message.ClientQuota;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Iterates over a snapshot of the groups, taken when the iteration starts. Builds each response on demand. */
final class Iteration {
    /** The size of an iteration without groups, in the unit of {@link #size}. */
    private static final int EMPTY_SIZE = 8;

    private static final int OWN_SIZE = 32;
    private static final int HEAP_BYTES_PER_UNIT = 1 << 10;

    /** An iteration over names reports each group once, with zeros for the member. */
    private static final List<GroupMember> NO_MEMBER = List.of(new GroupMember(0, 0));

    private final Queue<Map.Entry<GroupName, List<GroupMember>>> remaining = new ArrayDeque<>();
    private long size = EMPTY_SIZE;

    /** The index of the next member in the first remaining group. */
    private int position;

    /**
     * Creates an iteration.
     *
     * @param type {@link CpgRequests#NAMES}, {@link CpgRequests#ONE_GROUP} or {@link CpgRequests#ALL}
     * @param only the group to list if the type is ONE_GROUP
     */
    Iteration(int type, GroupName only, SortedMap<GroupName, List<GroupMember>> groups) {
        groups.forEach((name, members) -> {
            List<GroupMember> listed = type == CpgRequests.NAMES ? NO_MEMBER : members;
            if (!listed.isEmpty() && (type != CpgRequests.ONE_GROUP || name.equals(only))) {
                remaining.add(Map.entry(name, listed));
                size += 1 + listed.size();
            }
        });
    }

    /** Returns the limit on the {@linkplain #size sizes} of all open iterations. */
    static ClientQuota quota(long heapBytes) {
        return new ClientQuota(
                "groups and members in open cpg iterations",
                OWN_SIZE,
                heapBytes / HEAP_BYTES_PER_UNIT,
                "Make the client call cpg_iteration_finalize");
    }

    /** Returns the size of the snapshot, in groups and members. */
    long size() {
        return size;
    }

    @Nullable
    ByteBuffer next() {
        Map.Entry<GroupName, List<GroupMember>> group = remaining.peek();
        if (group == null) {
            return null;
        }
        GroupMember member = group.getValue().get(position++);
        if (position == group.getValue().size()) {
            remaining.remove();
            position = 0;
        }
        return CpgResponses.next(group.getKey(), member.nodeId(), member.processId());
    }
}
