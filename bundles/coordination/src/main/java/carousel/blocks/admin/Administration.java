package carousel.blocks.admin;

import carousel.blocks.CoordinatorStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Inspects and repairs the group of one coordinator. JMX, the Actuator endpoint and the shell offer these operations.
 *
 * <p>All methods are thread-safe, and none needs the application's executor. Unless a method says otherwise, it blocks
 * and fails with {@link NotAppliedException} or {@link OutcomeUnknownException}.
 */
@ProviderType
public interface Administration {
    /**
     * A node that votes, runs a member or has addresses.
     *
     * @param addresses one address per link, or none if the node list comes from a configuration file
     * @param reachable whether a member runs on the node and this member reaches it
     * @param leader whether the node orders the group's log. This is unrelated to the application's elections
     */
    record Member(int nodeId, List<String> addresses, boolean voter, boolean reachable, boolean leader) {}

    /**
     * A lock or an election that has a holder.
     *
     * @param waiting the number of further requests
     */
    record HeldLock(String name, boolean election, int nodeId, long fencingToken, int waiting) {}

    /**
     * Describes a backup file.
     *
     * @param entries the number of map entries and counters
     */
    record Backup(String group, Instant created, long entries, long fileBytes) {}

    /** Returns the name of the process group. Does not block. */
    String group();

    /** Returns this member's node id, or 0 until its node has started. Does not block. */
    int nodeId();

    /** Returns this member's status. Does not block. */
    CoordinatorStatus status();

    /** Returns the nodes in the order of their ids, as this member sees them. Does not block or need a majority. */
    List<Member> members();

    /** Returns the held locks and leaderships. Without a majority, the result is this member's last known state. */
    List<HeldLock> locks();

    /**
     * Takes a lock or a leadership away from its holder, which may still be running and learns of it as a loss. The
     * next holder does not wait for that.
     *
     * @param fencingToken the token in {@link #locks}, so that a later holder is not affected
     * @return false if no lock or election of this name has a holder with this token
     */
    boolean forceRelease(String name, long fencingToken);

    /**
     * Makes a node a voter, as soon as it has received the state.
     *
     * @param addresses one address per link for a node that a builder starts. Otherwise none, and the node must be in
     *     the ring already
     * @throws IllegalArgumentException if the id or an address is invalid
     */
    void addMember(int nodeId, List<String> addresses);

    /** Removes a voter, and also removes the node from the ring if a builder has started this node. */
    void removeMember(int nodeId);

    /**
     * Writes all maps and counters at one point in time to a new file, while the group continues. Locks and ephemeral
     * entries are left out.
     *
     * @throws IOException if the file exists or cannot be written
     */
    Backup backup(Path file) throws IOException;

    /**
     * Replaces all maps and counters with those of a backup, atomically and on all members. All holders lose their
     * locks, and later fencing tokens exceed all earlier ones. Ephemeral entries stay. The operation timeout applies to
     * each batch of entries, not to the whole call. A restore that begins later aborts this one.
     *
     * @throws IOException if the file cannot be read, is damaged or belongs to another group; nothing is changed
     * @throws carousel.blocks.LimitExceededException if the backup exceeds this member's {@code maxStateBytes}
     */
    Backup restore(Path file) throws IOException;

    /** See {@link carousel.blocks.Coordinator#continueAfterLoss}. */
    void continueAfterLoss();

    /** See {@link carousel.blocks.Coordinator#startEmpty}. */
    void startEmpty();

    /**
     * Makes this member the only voter and continues from its state, after a majority of the voters is lost
     * permanently. Completed writes may be undone. The lost voters must not start again with their data.
     */
    void forceRecovery();
}
