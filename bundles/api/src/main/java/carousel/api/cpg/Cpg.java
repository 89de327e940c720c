package carousel.api.cpg;

import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.totem.RingId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides closed process groups (services reference 2). All members of a group in the same partition receive the same
 * messages and membership changes in the same order. The cpg bundle registers this service.
 *
 * <p>All methods are thread-safe and do not block. Futures are completed on a thread of the shared executor.
 *
 * <p>Instead of calling {@link #join}, a bundle can register a {@link GroupListener} as a service with the property
 * {@link #GROUP_PROPERTY}. The listener is a member of the group for as long as it is registered.
 */
@ProviderType
public interface Cpg {
    /** The service property that names the group of a {@link GroupListener}. Its value is a single string. */
    String GROUP_PROPERTY = "cpg.group";

    /** The maximum length of a group name in UTF-8 bytes. */
    int MAX_GROUP_NAME_BYTES = 128;

    /**
     * The maximum number of members of a group that {@code totem.large_groups} does not name. It is the length of the
     * arrays in Corosync and libcpg ({@code CPG_MEMBERS_MAX}).
     */
    int MAX_GROUP_MEMBERS = 128;

    /** The maximum size of an unfragmented message. Longer messages are fragmented and reassembled. */
    int MAX_ATOMIC_MESSAGE_BYTES = 1_048_576 - 1024;

    /**
     * Joins a group. The listener's first callback reports the session's own join. If the group is {@linkplain
     * #MAX_GROUP_MEMBERS full}, or the cluster has reached its limit of groups or memberships, it reports the end of
     * the session instead, and {@link CpgSession#joined} fails.
     *
     * @param request the group and the options
     * @param listener receives the messages and membership changes, in order and one at a time
     * @throws carousel.api.CorosyncException LIBRARY if the cpg bundle has stopped. EXIST if the request names a
     *     process that is already in the group, and TRY_AGAIN if that process is still leaving it. ACCESS if an
     *     application joins an {@link InternalGroup} with a process id from 2<sup>30</sup> to 2<sup>31</sup>-1.
     *     INVALID_PARAM if an {@link InternalGroupListener} joins an ordinary group or specifies a process id. TOO_BIG
     *     if this node has reached its limit of memberships
     */
    CpgSession join(JoinRequest request, GroupListener listener);

    /**
     * Joins a group, and runs the listener on the cpg bundle's threads.
     *
     * @param group the name of the group, 1 to 128 UTF-8 bytes
     * @param listener receives the messages and membership changes, in order and one at a time
     * @throws carousel.api.CorosyncException INVALID_PARAM if the name is empty, NAME_TOO_LONG if it is too long, and
     *     LIBRARY if the cpg bundle has stopped
     */
    default CpgSession join(String group, GroupListener listener) {
        return join(JoinRequest.of(group), listener);
    }

    /**
     * Joins a group like {@link #join(String, GroupListener)}, and runs the listener on an executor.
     *
     * @param executor may have any number of threads; callbacks still run one at a time
     */
    default CpgSession join(String group, GroupListener listener, Executor executor) {
        return join(JoinRequest.of(group).withExecutor(executor), listener);
    }

    /**
     * Reports ring changes to a listener until the returned handle is closed, without joining a group. A ring is
     * reported after the group membership changes that it caused.
     *
     * @param executor runs the listener; it must run tasks one at a time and in order
     */
    AutoCloseable trackRing(Executor executor, RingListener listener);

    /**
     * Returns a consistent snapshot of all groups, each with its members in ascending order. Fails with LIBRARY if the
     * node is not running. A satellite queries its parent, unless it has none.
     */
    CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups();

    /**
     * Returns the members of a group in ascending order, or an empty list if the group does not exist. Fails with
     * LIBRARY if the node is not running.
     */
    CompletableFuture<List<GroupMember>> members(GroupName group);

    /**
     * Returns the members of a group like {@link #members(GroupName)}. The name is validated by {@link
     * GroupName#of(String)}.
     */
    default CompletableFuture<List<GroupMember>> members(String group) {
        return members(GroupName.of(group));
    }

    /**
     * Returns the ring members that are known to have neither maintenance modes nor a stored fencing token, so that no
     * member of {@link InternalGroup#SUPERVISORS} needs to wait for them. Corosync daemons are among them. The result
     * is empty unless this is the last ring whose synchronisation has completed.
     */
    Set<Integer> nodesWithoutSupervisorState(RingId ring);

    /**
     * Returns the directory in which this node keeps the data that outlives it, such as the replicated states of its
     * groups. It is empty if the application has chosen to keep all data in memory.
     *
     * @throws IllegalStateException if the framework that runs the node has no property {@code carousel.state}
     */
    Optional<Path> dataDirectory();
}
