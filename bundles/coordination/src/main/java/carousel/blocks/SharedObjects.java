package carousel.blocks;

import carousel.api.CorosyncStatus;
import carousel.blocks.admin.Administration;
import carousel.blocks.internal.admin.AdministeredMember;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.blocks.internal.callbacks.AvailabilityEvents;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.CatchUps;
import carousel.blocks.internal.callbacks.MapWatch;
import carousel.blocks.internal.callbacks.MapWatches;
import carousel.blocks.internal.host.MapSweeper;
import carousel.blocks.internal.host.MemberWatchdog;
import carousel.blocks.internal.host.NodeList;
import carousel.blocks.internal.locks.ThreadHolds;
import carousel.blocks.internal.objects.Expiries;
import carousel.blocks.internal.objects.ExpiryTimer;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.ObjectMachine;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.objects.Tree;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the maps, counters and locks of one {@link Coordinator} to its replica. Thread-safe. */
final class SharedObjects {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    /** Converts the value that a write has found into the result for the caller. */
    @FunctionalInterface
    interface WriteResult<T> {
        T from(byte @Nullable [] previous);
    }

    private final Callbacks callbacks;
    private final Environment environment;
    private final Duration operationTimeout;

    /** Empty for the default, which depends on the heaps. */
    private final OptionalLong maxStateBytes;

    private final ObjectMachine machine;
    private final LockRequests locks;
    private final ThreadHolds holds;
    private final MemberWatchdog watchdog;
    private final MapSweeper sweeper;
    private final AvailabilityEvents availability;
    private final ExpiryTimer expiryTimer;
    private final CatchUps catchUps;
    private final Replica replica;
    private final MapWatches<byte[]> watches;
    private final DeferredOperation.Context operations;
    private volatile boolean isLoaded;

    /** @param opener opens a replica whose futures complete on a direct executor */
    SharedObjects(
            Function<Machine, Replica> opener,
            Environment environment,
            Callbacks callbacks,
            Duration operationTimeout,
            OptionalLong maxStateBytes) {
        this.environment = environment;
        this.operationTimeout = operationTimeout;
        this.callbacks = callbacks;
        this.maxStateBytes = maxStateBytes;
        machine = new ObjectMachine(new Observer(), new MemoryLimits(environment.heapBytes()));
        watches = new MapWatches<>(table -> machine.state().table(table));
        operations = new DeferredOperation.Context(callbacks);
        holds = new ThreadHolds(LockHandle::use, callbacks.lostTasks());
        availability = new AvailabilityEvents(callbacks);
        locks = new LockRequests(new Queues(), callbacks);
        expiryTimer = new ExpiryTimer(this::openedReplica, environment, callbacks);
        synchronized (this) { // The replica's threads start here, and can call the observer before the assignment.
            replica = opener.apply(machine);
        }
        sweeper = new MapSweeper(replica, machine::state, callbacks);
        catchUps = new CatchUps(replica, callbacks);
        Futures.whenDone(replica.closed(), LOG, "Ending the lock requests", (closed, failure) -> {
            expiryTimer.close();
            sweeper.close();
            endLockRequests();
        });
        watchdog = new MemberWatchdog(
                replica, callbacks.lostTasks(), then -> replica.probe(() -> locks.probe(then)), () -> {
                    availability.set(false);
                    endLockRequests();
                });
    }

    MemberWatchdog watchdog() {
        return watchdog;
    }

    MapSweeper sweeper() {
        return sweeper;
    }

    /** Fails all lock requests with the reason why the replica has left its group. */
    void endLockRequests() {
        ReplicaStatus last = replica.status();
        locks.terminate(new NotAppliedException(Failures.status(last.state(), CorosyncStatus.LIBRARY), last.reason()));
    }

    Replica replica() {
        return replica;
    }

    /** Returns the replica to a thread that it may have started before the constructor has returned. */
    private synchronized Replica openedReplica() {
        return replica;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    LockRequests locks() {
        return locks;
    }

    ThreadHolds holds() {
        return holds;
    }

    AvailabilityEvents availability() {
        return availability;
    }

    /** Returns the local state, unless this member has not received it yet. */
    SharedState localState() {
        if (!isLoaded) {
            throw new NotAppliedException(
                    CorosyncStatus.TRY_AGAIN,
                    "This member has not received the state yet. "
                            + replica.status().reason());
        }
        return machine.state();
    }

    long maxStateBytes() {
        MemoryLimits smallest = new MemoryLimits(replica.smallestHeapBytes());
        return maxStateBytes.isPresent()
                ? Math.min(maxStateBytes.getAsLong(), smallest.maxStateBytes())
                : Math.min(Limits.DEFAULT_MAX_STATE_BYTES, smallest.stateBytes());
    }

    /** Throws {@link NotAppliedException} while the group has a member that would fail on a new kind of command. */
    void requireUpgraded(String operation) {
        if (replica.isUpgraded()) {
            return;
        }
        ReplicaStatus status = replica.status();
        throw status.state() == ReplicaStatus.State.AVAILABLE
                ? new NotAppliedException(
                        CorosyncStatus.NOT_SUPPORTED,
                        operation + " needs release 0.9.0 on all members. Upgrade them, and start every voter once.")
                : new NotAppliedException(Failures.status(status.state(), CorosyncStatus.TRY_AGAIN), status.reason());
    }

    /** Returns a task that throws {@link NotAppliedException} once the operation timeout has passed since this call. */
    Runnable newDeadline(String reason) {
        long startMillis = environment.monotonicMillis();
        return () -> {
            if (environment.monotonicMillis() - startMillis >= operationTimeout.toMillis()) {
                throw new NotAppliedException(
                        CorosyncStatus.TRY_AGAIN,
                        "The operation did not complete within " + operationTimeout.toMillis() + " ms. " + reason);
            }
        };
    }

    /** Returns whether this member is starting or catching up, so that its view of the others may be incomplete. */
    boolean isJoining() {
        return !availability.isAvailable() && replica.status().state() == ReplicaStatus.State.JOINING;
    }

    /** Throws {@link NotAppliedException} while {@link #isJoining} is true. */
    void requireJoined() {
        if (isJoining()) {
            throw new NotAppliedException(
                    CorosyncStatus.TRY_AGAIN,
                    "This member is not available yet. " + replica.status().reason());
        }
    }

    /** Blocks while {@link #isJoining} is true, as a plain write would, so that the releases of the others are known. */
    void awaitJoined() {
        if (isJoining()) {
            read(state -> state).await();
        }
    }

    /** Returns a linearizable read. */
    <T> DeferredOperation<T> read(Function<SharedState, T> query) {
        return new DeferredOperation<>(operations, false) {
            @Override
            CompletableFuture<?> start() {
                return replica.readBarrier();
            }

            @Override
            T finish(@Nullable Object response) {
                // Any state from the barrier on will do, because the caller's operation has not completed yet.
                return query.apply(machine.state());
            }
        };
    }

    /**
     * Returns a write to a map or counter.
     *
     * @param command builds the command from the limit of the state's size, and may throw
     */
    <T> DeferredOperation<T> write(LongFunction<ByteBuffer> command, WriteResult<T> result) {
        return submit(command, response -> result.from(ObjectCommands.previous(response)));
    }

    /** Returns a write like {@link #write}, for a command whose response is not a previous value. */
    <T> DeferredOperation<T> submit(LongFunction<ByteBuffer> command, Function<byte[], T> result) {
        return new DeferredOperation<>(operations, true) {
            @Override
            CompletableFuture<?> start() {
                return replica.submit(command.apply(maxStateBytes()));
            }

            @Override
            @Nullable
            Throwable rejection(@Nullable Object response) {
                return ObjectCommands.isFull(bytes(response)) ? Limits.stateFull(maxStateBytes()) : null;
            }

            @Override
            T finish(@Nullable Object response) {
                return result.apply(bytes(response));
            }
        };
    }

    private static byte[] bytes(@Nullable Object response) {
        return (byte[]) Objects.requireNonNull(response);
    }

    /** Returns the operator's view of this member. */
    Administration administration(String group, Supplier<@Nullable NodeList> nodeList) {
        return new GroupAdministration(new AdministeredMember(
                group,
                replica,
                machine::state,
                this::status,
                nodeList,
                failure -> DeferredOperation.unchecked(Failures.translate(failure)),
                callbacks,
                environment,
                this::maxStateBytes));
    }

    /** Replaces the failures of the replica with the public exceptions. */
    static <T extends @Nullable Object> CompletableFuture<T> translate(CompletableFuture<T> operation) {
        return operation.exceptionallyCompose(failure -> CompletableFuture.failedFuture(Failures.translate(failure)));
    }

    Subscription watch(
            String table, String mapName, String prefix, MapWatch.Receiver<byte[]> receiver, Runnable onInitialized) {
        MapWatch<byte[]> watch = new MapWatch<>(mapName, prefix, value -> value.length, receiver, callbacks);
        watches.add(table, watch);
        Runnable caughtUp = () -> watch.afterQueuedChanges(onInitialized);
        catchUps.add(caughtUp);
        return () -> {
            catchUps.remove(caughtUp);
            watches.remove(table, watch);
        };
    }

    CoordinatorStatus status() {
        ReplicaStatus status = replica.status();
        // The protocol thread publishes the state, and may be stalled. The lease ends by the clock.
        boolean lacksLease =
                status.state() == ReplicaStatus.State.AVAILABLE && !locks.gate().isLeaseValid();
        return new CoordinatorStatus(
                lacksLease
                        ? CoordinatorStatus.State.JOINING
                        : CoordinatorStatus.State.valueOf(status.state().name()),
                lacksLease ? "This member is waiting for a lease." : status.reason(),
                Optional.ofNullable(status.conflict()),
                status.voters(),
                status.presentVoters(),
                machine.state().bytes(),
                maxStateBytes(),
                locks.held(),
                locks.waiting(),
                status.pendingCommands(),
                operations.completed.sum(),
                operations.notApplied.sum(),
                operations.unknown.sum(),
                locks.acquired(),
                locks.lost(),
                callbacks.listenerFailures());
    }

    private final class Queues implements LockRequests.Queues {
        @Override
        public Tree<LockQueue> current() {
            return machine.state().locks();
        }

        @Override
        public CompletableFuture<byte[]> send(ObjectCommands.LockAction action, String name, long number) {
            return translate(replica.submit(ObjectCommands.lock(action, name, number)));
        }
    }

    private final class Observer implements ObjectMachine.Observer {
        private @Nullable ReplicaMember self;

        @Override
        public void entriesChanged(String table, Collection<String> keys) {
            watches.entriesChanged(table, keys);
        }

        @Override
        public boolean isWatched(String table) {
            return watches.isWatched(table);
        }

        @Override
        public void expiriesChanged(Expiries expiries, @Nullable ReplicaMember advancer) {
            expiryTimer.changed(expiries, advancer != null && advancer.equals(self));
        }

        @Override
        public void lockGranted(String name, LockQueue.Ticket holder) {
            if (holder.member().equals(self)) {
                locks.granted(name, holder);
            }
        }

        @Override
        public void lockRevoked(LockQueue.Ticket formerHolder) {
            if (formerHolder.member().equals(self)) {
                locks.replaced(); // Compares all handles with the queues, which ends this one as lost.
            }
        }

        @Override
        public void replaced() {
            watches.replaced();
            locks.replaced();
        }

        @Override
        public void available(ReplicaMember member) {
            if (self != null && !self.equals(member)) {
                unavailable(); // The group has dropped this member's locks and ephemeral entries in between.
            }
            self = member;
            isLoaded = true;
            locks.available(member, openedReplica().availability());
            availability.set(true);
        }

        @Override
        public void unavailable() {
            self = null;
            locks.unavailable();
            availability.set(false);
        }
    }
}
