package carousel.api.config;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The users and groups, in addition to root, that may connect to the node's IPC sockets. They come from the {@code
 * uidgid} sections in corosync.conf and in {@code uidgid.d} (config reference 4.8).
 *
 * @param userIds the numeric user ids, unsigned 32-bit
 * @param groupIds the numeric group ids, unsigned 32-bit
 */
public record AccessRules(SortedSet<Long> userIds, SortedSet<Long> groupIds) {
    /** Returns rules that allow only the root user and the root group. */
    public static AccessRules rootOnly() {
        return new AccessRules(new TreeSet<>(), new TreeSet<>());
    }

    /** Returns whether a client with this user id and group id may connect. One match is sufficient. */
    public boolean allows(long userId, long groupId) {
        return userId == 0 || groupId == 0 || userIds.contains(userId) || groupIds.contains(groupId);
    }
}
