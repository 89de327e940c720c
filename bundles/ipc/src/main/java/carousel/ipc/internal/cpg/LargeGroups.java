package carousel.ipc.internal.cpg;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.common.log.LogLimiter;
import carousel.text.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fits the changes of a large group into the arrays of libcpg. The library copies each list of an event to an array on
 * its stack, and does not check the length (services reference 2.1).
 */
final class LargeGroups {
    /** The length of those arrays ({@code CPG_MEMBERS_MAX}). */
    static final int MAX_MEMBERS = Cpg.MAX_GROUP_MEMBERS;

    private static final Logger LOG = LoggerFactory.getLogger("CPG");

    private final LogLimiter warnings = LogLimiter.every(Duration.ofMinutes(1));

    /** Logs that a client no longer receives complete member lists. Call it on the event loop. */
    void warn(GroupName group, int processId, long nowNanos) {
        if (warnings.tryAcquire(nowNanos)) {
            LOG.warn(
                    "Group {} has more than {} members, which is the limit of libcpg. Process {} receives all messages,"
                            + " joins and leaves, but the member lists in its callbacks are truncated."
                            + " cpg_iteration_next returns all members.{}",
                    Printable.of(group.toString()),
                    MAX_MEMBERS,
                    Integer.toUnsignedString(processId),
                    warnings.takeSuffix());
        }
    }

    /**
     * Returns the events that report a change to a client. Together, they have all joins and leaves. Each lists the
     * lowest members after the whole change, and the client if it is a member.
     */
    static List<GroupChange> split(GroupChange change, GroupMember client) {
        List<GroupMember> members = truncated(change.members(), client);
        int longest = Math.max(change.left().size(), change.joined().size());
        List<GroupChange> parts = new ArrayList<>(1);
        for (int from = 0; from == 0 || from < longest; from += MAX_MEMBERS) {
            parts.add(new GroupChange(change.group(), members, part(change.left(), from), part(change.joined(), from)));
        }
        return parts;
    }

    private static List<GroupMember> truncated(List<GroupMember> members, GroupMember client) {
        if (members.size() <= MAX_MEMBERS) {
            return members;
        }
        List<GroupMember> lowest = new ArrayList<>(members.subList(0, MAX_MEMBERS));
        // A client that does not find itself in the list would conclude that it has been removed.
        if (Collections.binarySearch(members, client) >= MAX_MEMBERS) {
            lowest.set(MAX_MEMBERS - 1, client);
        }
        return lowest;
    }

    private static List<Changed> part(List<Changed> changes, int from) {
        return changes.subList(Math.min(from, changes.size()), Math.min(from + MAX_MEMBERS, changes.size()));
    }
}
