package carousel.blocks.internal.replication;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One member's copy of a replicated {@link Machine}. Thread-safe, and no method blocks. Futures complete on the
 * executor of the settings, and all except those of {@link #ready} and {@link #closed} do so within the timeout. They
 * fail with a {@link ReplicationException}.
 */
public interface Replica extends AutoCloseable {
    /** The maximum size of a command. */
    int MAX_COMMAND_BYTES = 1 << 20;

    /** The maximum number of pending operations. Pending commands are also limited to 1/8 of the heap. */
    int MAX_PENDING = 10_000;

    /**
     * Submits a command. The commands of one member are applied in the order of submission, each at most once,
     * and only in the session in which they were submitted (Z-13).
     *
     * @param command its remaining bytes are copied
     * @return the result of {@link Machine#apply} on this member, or the runtime exception that it threw
     */
    CompletableFuture<byte[]> submit(ByteBuffer command);

    /**
     * Returns a future that completes when the local machine has applied every command that completed on any member
     * before this call. A local read after that is linearizable.
     */
    CompletableFuture<Void> readBarrier();

    /** Returns a future that completes after {@link Machine#available}, and fails if the member leaves first. */
    CompletableFuture<Void> ready();

    /**
     * Makes a node a voter, as soon as a member on that node has caught up. Succeeds if the node is a voter already.
     */
    CompletableFuture<Void> addVoter(int nodeId);

    /** Removes a voter. A member on that node continues without a vote. Succeeds if the node is no voter. */
    CompletableFuture<Void> removeVoter(int nodeId);

    /**
     * Continues with the newest state among the reachable members, and accepts that acknowledged commands may be lost.
     * Members must run on a majority of the voters' nodes. Does nothing if the group is available, and fails if no
     * reachable member has a state.
     */
    CompletableFuture<Void> continueAfterLoss();

    /**
     * Bootstraps an empty state although one has existed, or may exist on an absent voter (Z-9). Members must run on a
     * majority of the voters' nodes. Fails if a reachable member has a state.
     */
    CompletableFuture<Void> startEmpty();

    /**
     * Makes this member the only voter, and continues from its state although no majority is left (Z-11). Fails if the
     * group has a leader, if this member has no state, or if a reachable member has a newer one.
     */
    CompletableFuture<Void> forceRecovery();

    /** Makes all later revisions exceed a number, and also those that any earlier cluster has issued so far (Z-15). */
    CompletableFuture<Void> raiseRevisions(long minimum);

    /**
     * Replaces the addresses, provided that the group has an earlier version (Z-17). The future completes when {@link
     * ReplicaStatus#addresses} has this version or a later one, so compare them to learn whether another change won.
     */
    CompletableFuture<Void> changeAddresses(NodeAddresses next);

    /** Replaces the voters of the settings, with which this member would bootstrap a new state. */
    void setInitialVoters(Voters voters);

    /** Replaces the previous restriction. Operations that are submitted afterwards are subject to the new one. */
    void restrict(Restriction restriction);

    /** Makes this member end the state STATE_LOST by itself, once all leases of the lost majority have ended (Z-11). */
    void enableAutoContinue();

    /**
     * Returns the cluster id of this member's state, {@link ClusterId#NONE} without a state, or null while it reads its
     * disk.
     */
    @Nullable
    ClusterId clusterId();

    /**
     * Leaves the process group until {@link #rejoin}, so that this member's session ends without waiting for its lease.
     *
     * @param reason the reason in the status, whose state is NO_MAJORITY
     */
    void withdraw(String reason);

    /** Joins the process group again after {@link #withdraw}. Does nothing otherwise. */
    void rejoin();

    /**
     * Returns a test for the period of availability that {@link Machine#available} has just begun. Call this method
     * only from there. The test is thread-safe and reads the clock. Once it is false it stays false, and that happens
     * before the group ends this member's session (Z-18), even if the machine has not been notified yet.
     */
    BooleanSupplier availability();

    /** Returns this member's address in the process group. */
    GroupMember address();

    ReplicaStatus status();

    /** Returns whether the group accepts the commands that release 0.8.0 lacks (Z-16), as far as this member knows. */
    boolean isUpgraded();

    /** Returns the smallest maximum heap among this member and the voters that it has met. */
    long smallestHeapBytes();

    /** Returns whether this member has stopped as REJECTED, because the ring belongs to another cluster (Z-22). */
    boolean isInOtherCluster();

    /** Runs a task after it has passed through the timer and the threads of the protocol and the state machine. */
    void probe(Runnable then);

    /** Leaves the group after a {@linkplain LostTasks lost task}, even if the protocol thread no longer runs. */
    void abort();

    /** Leaves the group and fails the pending operations. */
    @Override
    void close();

    /** Returns whether the member is leaving its group permanently, or has left it. */
    boolean isLeaving();

    /** Returns a future that completes when the member has left, for any reason, and has closed its store. */
    CompletableFuture<Void> closed();
}
