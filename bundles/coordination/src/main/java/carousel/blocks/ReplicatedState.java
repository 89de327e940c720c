package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.blocks.internal.machines.StateDirectories;
import carousel.blocks.internal.machines.StateMachineAdapter;
import carousel.blocks.internal.raft.GroupReplica;
import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.ContextLoaders;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.SystemEnvironment;
import carousel.blocks.internal.replication.Voters;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * One member's replica of a {@link StateMachine} that is shared by a process group. All members of the group must be
 * instances of this class. The replication follows the Raft protocol.
 *
 * <p><b>Voters.</b> The first {@code size} nodes that run a member vote. Members on further nodes have the state and
 * submit commands, but do not vote. A member that passes another size than the group has is rejected.
 *
 * <p><b>Partitions.</b> Commands are accepted while a majority of the voters is reachable. A command is applied once a
 * majority has it, and no partition undoes it. When a partition heals, the minority catches up.
 *
 * <p><b>Restarts.</b> The state is stored in the {@linkplain Cpg#dataDirectory node's data directory}, so a completed
 * command survives a power loss of all members. A restarted member passes the last stored result of {@link
 * StateMachine#save} to {@link StateMachine#load}, and applies the commands after it again. The first start needs all
 * {@code size} nodes, because an absent one might have an older state; {@link #startEmpty} overrides that.
 *
 * <p>A node that keeps its data in memory does so for this state too. Its member votes again when it has received the
 * state from a majority, so wait for {@link #ready} before restarting the next one. If a majority loses the state, the
 * remaining members stop until {@link #continueAfterLoss} is called.
 *
 * <p><b>Threads.</b> This class is thread-safe, and only {@link #join} can block. The state machine runs on a thread of
 * its own. Futures complete on threads of the library, where a callback that blocks stops no other.
 */
public final class ReplicatedState implements AutoCloseable {
    /** The maximum size of a command, in bytes. Programs have this released value compiled in. */
    public static final int MAX_COMMAND_BYTES = Cpg.MAX_ATOMIC_MESSAGE_BYTES - 17;

    /** The maximum number of pending commands per member. */
    public static final int MAX_WAITING = Replica.MAX_PENDING;

    private final Replica replica;

    /**
     * Joins a group that replicates a state machine. Wait for {@link #ready} before submitting commands. If a member of
     * this group has just been closed on this node, the call blocks until that member has closed its files.
     *
     * @param group the name of the process group
     * @param size the number of nodes that run a member when the group is complete; must be the same on all members
     * @param machine a state machine in its initial state; from now on only this object may change it
     * @throws CorosyncException with status INVALID_PARAM if the size is less than 1
     */
    public static ReplicatedState join(Cpg cpg, String group, int size, StateMachine machine) {
        return new ReplicatedState(
                cpg,
                group,
                size,
                machine,
                ContextLoaders.withCurrent(CallbackExecutor.SHARED),
                SystemEnvironment.INSTANCE);
    }

    ReplicatedState(
            Cpg cpg, String group, int size, StateMachine machine, Executor completions, Environment environment) {
        if (size < 1) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM, "The group size is " + size + ", expected 1 or more.");
        }
        StateMachineAdapter adapter = new StateMachineAdapter(machine);
        ReplicaSettings settings = ReplicaSettings.of(group, Voters.anyNodes(size), completions);
        Function<ReplicaSettings, Replica> opener = chosen -> GroupReplica.open(cpg, chosen, adapter, environment);
        replica = cpg.dataDirectory()
                .map(directory ->
                        StateDirectories.open(directory, group, store -> opener.apply(settings.withStore(store))))
                .orElseGet(() -> opener.apply(settings));
    }

    /**
     * Submits a command. The commands of one member are applied in the order of submission, each at most once. The
     * future completes within 30 seconds, and after this member has applied the command if it succeeds.
     *
     * <p>The future fails with the runtime exception that {@link StateMachine#apply} threw, or with a {@link
     * NotAppliedException} or {@link OutcomeUnknownException} that has one of these statuses:
     *
     * <ul>
     * <li>TRY_AGAIN: there is no majority, this member did not catch up in time, or the other members continued without
     *     it after the call. The command was not applied.
     * <li>INTERRUPT: the command was applied while this member was behind, so its result is unknown. A retry would
     *     apply it twice.
     * <li>BUSY: {@link #MAX_WAITING} commands are already pending, or they fill 1/8 of the heap.
     * <li>TOO_BIG: the command exceeds {@link #MAX_COMMAND_BYTES}.
     * <li>INVALID_PARAM: the group has rejected this member, because it has another size or cluster name.
     * <li>BAD_HANDLE: this object was closed. A command in flight may still be applied.
     * <li>LIBRARY: the command timed out, or the state machine or group session failed. It may still be applied.
     * </ul>
     *
     * @param command the command; its remaining bytes are copied
     * @return a future with the result of {@link StateMachine#apply}
     */
    public CompletableFuture<byte[]> submit(ByteBuffer command) {
        if (command.remaining() > MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new LimitExceededException(
                    CorosyncStatus.TOO_BIG,
                    "MAX_COMMAND_BYTES",
                    MAX_COMMAND_BYTES,
                    "The command has " + command.remaining() + " bytes, expected at most " + MAX_COMMAND_BYTES + "."));
        }
        return translated(replica.submit(command));
    }

    /**
     * Returns a future that completes when this member has the state and is part of a majority. It fails if this member
     * leaves the group first. After the majority is lost, a new call returns a future that is pending again.
     */
    public CompletableFuture<Void> ready() {
        return translated(replica.ready());
    }

    /**
     * Continues after a majority of the members has lost the state. The newest state among the reachable members
     * replaces all others, so commands that had completed may be undone. Call this on any one member. It does nothing
     * if the group is available.
     *
     * @return a future that completes when this member is available. It fails with INVALID_PARAM unless members run on
     *     a majority of the nodes, and a reachable member has a state
     */
    public CompletableFuture<Void> continueAfterLoss() {
        return translated(replica.continueAfterLoss());
    }

    /** Begins with the initial state; see {@link Coordinator#startEmpty}. Call this on any one member. */
    public CompletableFuture<Void> startEmpty() {
        return translated(replica.startEmpty());
    }

    private static <T> CompletableFuture<T> translated(CompletableFuture<T> internal) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.ignore(internal.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(Failures.translate(failure));
            }
        }));
        // The engine forgets a call of ready() that its caller has given up.
        Futures.ignore(result.whenComplete((value, failure) -> internal.cancel(false)));
        return result;
    }

    /** Leaves the group. Pending futures fail with BAD_HANDLE. */
    @Override
    public void close() {
        replica.close();
    }
}
