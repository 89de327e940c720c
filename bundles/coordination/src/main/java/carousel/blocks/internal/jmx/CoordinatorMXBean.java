package carousel.blocks.internal.jmx;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import javax.management.DescriptorKey;

/**
 * The management interface of a coordinator. Clients need no class of Carousel: the records become composite data, and
 * all exceptions are the JDK's. Node ids are longs because they are unsigned. Parameters are only numbers and strings,
 * because jconsole cannot enter other types.
 *
 * <p>Attributes never block, because monitoring agents read all of them periodically.
 */
public interface CoordinatorMXBean {
    /** The text that clients show for an attribute or an operation. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Description {
        String KEY = "description";

        @DescriptorKey(KEY)
        String value();
    }

    /** The name of a parameter, which JMX would otherwise call p0, p1 and so on. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Name {
        String KEY = "parameterName";

        @DescriptorKey(KEY)
        String value();
    }

    /** See {@link carousel.blocks.CoordinatorStatus}. The conflict is empty if there is none. */
    record Status(
            String state,
            String reason,
            String conflict,
            List<Long> voters,
            List<Long> reachableVoters,
            long stateBytes,
            long maxStateBytes,
            int heldLocks,
            int waitingLockRequests,
            int pendingOperations,
            long completedOperations,
            long notAppliedOperations,
            long unknownOperations,
            long acquiredLocks,
            long lostLocks,
            long listenerFailures) {}

    /** See {@link carousel.blocks.admin.Administration.Member}. */
    record Member(long nodeId, List<String> addresses, boolean voter, boolean reachable, boolean leader) {}

    /** See {@link carousel.blocks.admin.Administration.HeldLock}. */
    record HeldLock(String name, boolean election, long nodeId, long fencingToken, int waiting) {}

    /** See {@link carousel.blocks.admin.Administration.Backup}. The time is in the format of ISO 8601. */
    record Backup(String group, String created, long entries, long fileBytes) {}

    @Description("The name of the process group.")
    String getGroup();

    @Description("This member's node id, or 0 until its node has started.")
    long getNodeId();

    @Description("AVAILABLE if this member serves operations.")
    String getState();

    @Description("Explains the state, and what to do about it.")
    String getReason();

    @Description("This member's state, voters and counters at one point in time.")
    Status getStatus();

    @Description("The nodes, as this member sees them.")
    List<Member> getMembers();

    @Description("Lists the held locks and leaderships. Without a majority, this is the last known state.")
    List<HeldLock> listLocks();

    @Description("Takes a lock or leadership from its holder. Returns false if no holder has this token.")
    boolean forceRelease(@Name("name") String name, @Name("fencingToken") long fencingToken);

    @Description("Makes a node a voter. Separate the addresses of its links by commas, or give none for a node"
            + " that runs from corosync.conf.")
    void addMember(@Name("nodeId") long nodeId, @Name("addresses") String addresses);

    @Description("Removes a voter. If a builder has started the nodes, also removes the node from the ring.")
    void removeMember(@Name("nodeId") long nodeId);

    @Description("Writes all maps and counters to a new file, given by its absolute path on this member's machine.")
    Backup backup(@Name("file") String file) throws IOException;

    @Description("Replaces all maps and counters on all members with those of a backup. All holders lose their locks.")
    Backup restore(@Name("file") String file) throws IOException;

    @Description("Continues with the newest reachable state, which may undo writes. Confirm with this node's id.")
    void continueAfterLoss(@Name("thisNodeId") long thisNodeId);

    @Description("Begins with an empty state, although an absent member may have one. Confirm with this node's id.")
    void startEmpty(@Name("thisNodeId") long thisNodeId);

    @Description("Makes this member the only voter, which may undo writes. The other voters must be permanently"
            + " lost. Confirm with this node's id.")
    void forceRecovery(@Name("thisNodeId") long thisNodeId);
}
