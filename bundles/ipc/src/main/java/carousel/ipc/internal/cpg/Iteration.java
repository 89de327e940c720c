package carousel.ipc.internal.cpg;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Iterates over a snapshot of the groups, taken when the iteration starts. */
final class Iteration {
    private final Queue<ByteBuffer> responses = new ArrayDeque<>();

    /**
     * Creates an iteration.
     *
     * @param type {@link CpgRequests#NAMES}, {@link CpgRequests#ONE_GROUP} or {@link CpgRequests#ALL}
     * @param only the group to list if the type is ONE_GROUP
     */
    Iteration(int type, GroupName only, SortedMap<GroupName, List<GroupMember>> groups) {
        groups.forEach((name, members) -> {
            if (type == CpgRequests.NAMES) {
                responses.add(CpgResponses.next(name, 0, 0));
            } else if (type == CpgRequests.ALL || name.equals(only)) {
                members.forEach(member -> responses.add(CpgResponses.next(name, member.nodeId(), member.processId())));
            }
        });
    }

    @Nullable
    ByteBuffer next() {
        return responses.poll();
    }
}
