package carousel.blocks;

import static carousel.blocks.internal.objects.ObjectNames.COUNTER_TABLE;
import static carousel.blocks.internal.objects.ObjectNames.ELECTION_PREFIX;
import static carousel.blocks.internal.objects.ObjectNames.LOCK_PREFIX;
import static carousel.blocks.internal.objects.ObjectNames.MAP_PREFIX;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.blocks.admin.Administration;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.GrantGate;
import carousel.blocks.internal.callbacks.LiveNodes;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.host.MapSweeper;
import carousel.blocks.internal.host.MemberWatchdog;
import carousel.blocks.internal.host.NodeList;
import carousel.blocks.internal.jmx.BeanRegistration;
import carousel.blocks.internal.raft.GroupReplica;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.SystemEnvironment;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.storage.DiskStore;
import carousel.blocks.internal.storage.ReplicaStore;
import carousel.common.log.Futures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a group that shares any number of locks, elections, maps and counters. An embedded node has one. A
 * bundle in a distribution or on a satellite opens its own:
 *
 * <pre>{@code
 * Coordinator coordinator = Coordinator.builder(cpg).voters(1, 2, 3).dataDirectory(Path.of("/var/lib/office")).open();
 * }</pre>
 *
 * <p><b>Voters.</b> Every member keeps the whole state and can use it. An operation completes when a majority of the
 * voters has stored it. Members on other nodes, such as satellites, do not count toward the majority.
 *
 * <p><b>Failures.</b> A read or write blocks for at most the {@linkplain Builder#operationTimeout operation timeout}.
 * It fails with {@link NotAppliedException} if it had no effect, and with {@link OutcomeUnknownException} if it may
 * have had one. An interrupt also ends it with one of these, and keeps the thread's interrupt status. A method whose
 * name ends in "Async" does not block and reports the same failures through its future. The writes of one thread are
 * applied in the order of its calls.
 *
 * <p><b>Threads.</b> All objects are thread-safe. Listeners run and futures complete on the {@linkplain
 * Builder#executor callback executor}, with no lock held. They may block and may call the blocking methods.
 */
public final class Coordinator implements AutoCloseable {
    /** The name of the process group unless {@link Builder#group} sets another. Embedded nodes use it. */
    public static final String DEFAULT_GROUP = "carousel/coordinator";

    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    /** Replaces longer timeouts, whose deadlines could overflow. */
    private static final Duration MAX_OPERATION_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

    static {
        HostedCoordinator.setAccess(coordinator -> coordinator.hosted);
    }

    private final SharedObjects objects;
    private final Administration administration;
    private final LiveNodes liveNodes;
    private final Hosted hosted = new Hosted();

    /** The task of {@link HostedCoordinator#onStatusChange}. The replica reads it, and is opened before this object. */
    private final AtomicReference<Runnable> statusTask;

    /** The nodes of the ring, or null unless an embedded node manages them. */
    private volatile @Nullable NodeList nodeList;

    /** The JMX bean, or null in a simulation. It stays after a failure of the member, to show the reason. */
    private volatile @Nullable BeanRegistration bean;

    private Coordinator(
            SharedObjects objects, LiveNodes liveNodes, AtomicReference<Runnable> statusTask, String group) {
        this.objects = objects;
        administration = objects.administration(group, () -> nodeList);
        this.liveNodes = liveNodes;
        this.statusTask = statusTask;
    }

    /** Returns a builder for a member on the node of this process group service. */
    public static Builder builder(Cpg cpg) {
        return new Builder(cpg);
    }

    /** Configures a {@link Coordinator}. Not thread-safe. */
    public static final class Builder {
        private final Cpg cpg;
        private String group = DEFAULT_GROUP;
        private Voters voters = Voters.NONE;
        private @Nullable Path dataDirectory;
        private String dataOwner = "";
        private boolean isInMemory;
        private @Nullable Executor executor;
        private Duration operationTimeout = ReplicaSettings.DEFAULT_TIMEOUT;
        private Duration revocationTimeout = GrantGate.DEFAULT_REVOCATION_TIMEOUT;
        private OptionalLong maxStateBytes = OptionalLong.empty();

        private Builder(Cpg cpg) {
            this.cpg = cpg;
        }

        /** Sets the name of the process group. Each group has its own objects and voters. */
        public Builder group(String name) {
            group = name;
            return this;
        }

        /**
         * Sets the nodes that vote when the group is first created. All members that set them must pass the same ids.
         * Afterwards, the voters are part of the state and change only by {@link #addVoter} and {@link #removeVoter}.
         *
         * <p>By default, the member never creates a group. It waits for one, and votes only if its node is a voter
         * there. Use the default on a satellite and on a node that is added later.
         *
         * @throws IllegalArgumentException if an id is 0
         */
        public Builder voters(int... nodeIds) {
            voters = Voters.of(
                    Arrays.stream(nodeIds).mapToObj(Coordinator::checkNodeId).toList());
            return this;
        }

        /**
         * Stores the state in a directory that only this member uses. A completed write then survives a power loss of
         * all members. Only the process's user can read the directory. A member needs either this or {@link #inMemory}.
         */
        public Builder dataDirectory(Path directory) {
            return dataDirectory(directory, "a member");
        }

        /**
         * Sets the {@linkplain #dataDirectory(Path) data directory}, and rejects it if it belongs to another owner.
         *
         * @param owner describes this member, such as "node 2 of cluster office", and must never change
         */
        public Builder dataDirectory(Path directory, String owner) {
            dataDirectory = directory;
            dataOwner = owner;
            return this;
        }

        /**
         * Keeps the state only in memory, instead of a {@linkplain #dataDirectory(Path) data directory}. It is lost
         * when a majority of the voters stops. This suits tests, and members that do not vote.
         */
        public Builder inMemory() {
            isInMemory = true;
            return this;
        }

        /**
         * Sets the executor that runs listeners and completes futures. By default these are daemon threads of the
         * library, on which a blocked callback stops no other. A task that the executor rejects also runs there.
         */
        public Builder executor(Executor callbackExecutor) {
            executor = callbackExecutor;
            return this;
        }

        /**
         * Sets the time after which a read, a write or a change of the voters fails. The default is 30 seconds. It
         * should be longer than the time that the ring needs to recover from a failure.
         *
         * @throws IllegalArgumentException if the timeout is less than a millisecond
         */
        public Builder operationTimeout(Duration timeout) {
            if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
                throw new IllegalArgumentException("The operation timeout is " + timeout + ", expected 1 ms or more.");
            }
            operationTimeout = timeout.compareTo(MAX_OPERATION_TIMEOUT) > 0 ? MAX_OPERATION_TIMEOUT : timeout;
            return this;
        }

        /**
         * Sets how long a voluntary release waits for {@link LeaderListener#revoked}, and for the callbacks of {@link
         * LockHandle#lost}, before the lock passes on regardless. {@link Coordinator#close} waits as long for other
         * threads to release their locks. The default is 10 seconds.
         *
         * @throws IllegalArgumentException if the timeout is negative
         */
        public Builder revocationTimeout(Duration timeout) {
            if (timeout.isNegative()) {
                throw new IllegalArgumentException("The revocation timeout is " + timeout + ", expected 0 or more.");
            }
            revocationTimeout = timeout.compareTo(MAX_OPERATION_TIMEOUT) > 0 ? MAX_OPERATION_TIMEOUT : timeout;
            return this;
        }

        /**
         * Sets the size beyond which this member's writes do not grow the state. The size is that of all keys and
         * values plus {@link Limits#ENTRY_OVERHEAD_BYTES} per entry. Every member needs a heap of four times the
         * largest limit in the group. The default is therefore a quarter of the smallest heap among this member and the
         * voters, and at most 64 MiB. {@link #open} logs a warning if the heap is too small for the limit that is set
         * here. Whatever the limit, writes do not grow the state beyond half of that smallest heap.
         *
         * @throws IllegalArgumentException if the size is less than 1
         */
        public Builder maxStateBytes(long bytes) {
            if (bytes < 1) {
                throw new IllegalArgumentException("The state limit is " + bytes + " bytes, expected 1 or more.");
            }
            maxStateBytes = OptionalLong.of(bytes);
            return this;
        }

        /**
         * Joins the group without waiting for it; see {@link #awaitAvailable}.
         *
         * @throws carousel.api.CorosyncException if the group name is invalid or the cpg service has stopped
         * @throws IllegalStateException unless either {@link #dataDirectory(Path)} or {@link #inMemory} was called
         */
        public Coordinator open() {
            checkStorage();
            maxStateBytes.ifPresent(Builder::warnOfSmallHeap);
            ReplicaStore store =
                    dataDirectory == null ? null : DiskStore.in(dataDirectory, dataOwner + ", group \"" + group + "\"");
            Callbacks callbacks = Callbacks.create(executor);
            Coordinator coordinator = open(store, SystemEnvironment.INSTANCE, callbacks);
            coordinator.bean = BeanRegistration.start(coordinator.administration, callbacks::runOwn);
            coordinator.objects.watchdog().start();
            HostedCoordinator.register(coordinator, cpg);
            return coordinator;
        }

        private void checkStorage() {
            if (dataDirectory == null && !isInMemory) {
                throw new IllegalStateException(
                        "The coordinator has no data directory, so a restart of the members would lose its state. Add"
                                + " .dataDirectory(Path.of(\"/var/lib/NAME\")) to the builder. If the state may be"
                                + " lost, or this member does not vote, add .inMemory() instead.");
            }
            if (dataDirectory != null && isInMemory) {
                throw new IllegalStateException("The coordinator has both a data directory and inMemory(). Remove"
                        + " .inMemory() from the builder.");
            }
        }

        private static void warnOfSmallHeap(long maxStateBytes) {
            long heapBytes = Runtime.getRuntime().maxMemory();
            if (!new MemoryLimits(heapBytes).holdsState(maxStateBytes)) {
                LOG.warn(
                        "The heap of {} MiB is too small for maxStateBytes of {} MiB, expected {} times that limit. The"
                                + " state is limited to half of the heap instead. Raise -Xmx, or"
                                + " lower maxStateBytes (carousel.max-state-size in Spring Boot) on all members.",
                        heapBytes >> 20,
                        maxStateBytes >> 20,
                        MemoryLimits.HEAP_PER_STATE_BYTE);
            }
        }

        Coordinator open(@Nullable ReplicaStore store, Environment environment, Callbacks callbacks) {
            AtomicReference<Runnable> statusTask = new AtomicReference<>(() -> {});
            LiveNodes liveNodes = new LiveNodes(callbacks);
            ReplicaSettings settings = ReplicaSettings.of(group, voters, Runnable::run)
                    .withStore(store)
                    .withTimeout(operationTimeout)
                    .withStatusListener(status -> {
                        liveNodes.update(status);
                        Objects.requireNonNull(statusTask.get()).run();
                    });
            SharedObjects objects = new SharedObjects(
                    machine -> GroupReplica.open(cpg, settings, machine, environment, callbacks.lostTasks()),
                    environment,
                    callbacks,
                    operationTimeout,
                    maxStateBytes);
            objects.locks().gate().setRevocationTimeout(revocationTimeout);
            return new Coordinator(objects, liveNodes, statusTask, group);
        }
    }

    private static int checkNodeId(int nodeId) {
        if (nodeId == 0) {
            throw new IllegalArgumentException("The node id is 0, expected the id of a node in the ring.");
        }
        return nodeId;
    }

    /**
     * Returns the lock with this name. Objects need not be created or deleted, and each kind has its own names.
     *
     * @param name 1 to {@link Limits#MAX_NAME_BYTES} bytes of UTF-8
     */
    public DistributedLock lock(String name) {
        return new DistributedLock(LOCK_PREFIX + Limits.checkName(name), objects);
    }

    /** Returns the election with this name. See {@link #lock} for names. */
    public LeaderElection leaderElection(String name) {
        return new LeaderElection(name, ELECTION_PREFIX + Limits.checkName(name), objects);
    }

    /** Returns the map with this name. See {@link #lock} for names. */
    public <V> DistributedMap<V> map(String name, Codec<V> codec) {
        return new DistributedMap<>(
                MAP_PREFIX + Limits.checkName(name), name, Objects.requireNonNull(codec, "codec"), objects);
    }

    /** Returns the counter with this name. See {@link #lock} for names. */
    public DistributedCounter counter(String name) {
        return new DistributedCounter(COUNTER_TABLE, Limits.checkName(name), objects);
    }

    /** Starts an atomic write to several keys, with conditions on values and locks. Does not block. */
    public Transaction transaction() {
        return new Transaction(objects);
    }

    /** Returns the operations for inspecting, backing up and repairing the group. Does not block. */
    public Administration administration() {
        return administration;
    }

    /** Returns whether this member has the current state and reaches a majority of the voters, as far as it knows. */
    public boolean isAvailable() {
        return objects.availability().isAvailable() && objects.locks().gate().isLeaseValid();
    }

    /** Returns a future that completes when this member is available, and fails if it leaves its group first. */
    public CompletableFuture<Void> ready() {
        CompletableFuture<Void> ready = objects.replica().ready();
        CompletableFuture<Void> result = objects.callbacks().toApplication(SharedObjects.translate(ready));
        Futures.ignore(result.whenComplete((done, failure) -> ready.cancel(false))); // The caller may have given up.
        return result;
    }

    /**
     * Blocks until this member is available.
     *
     * @throws NotAppliedException if the timeout expires or the member leaves its group; the message gives the reason
     */
    public void awaitAvailable(Duration timeout) throws InterruptedException {
        CompletableFuture<Void> ready = objects.replica().ready();
        try {
            Futures.await(
                    ready,
                    timeout,
                    failure -> DeferredOperation.unchecked(Failures.translate(failure)),
                    () -> new NotAppliedException(
                            CorosyncStatus.TRY_AGAIN,
                            "Locks and maps did not become available within " + timeout.toMillis() + " ms. "
                                    + status().reason()));
        } finally {
            ready.cancel(false); // The replica would otherwise keep it until the member is available.
        }
    }

    /** Reports the current availability to a listener, and then each change. Does not block. */
    public Subscription onAvailabilityChange(AvailabilityListener listener) {
        return objects.availability().subscribe(listener);
    }

    /** Returns this member's state and counters. Does not block, and also works after {@link #close}. */
    public CoordinatorStatus status() {
        return objects.status();
    }

    /**
     * Makes a node a voter, as soon as a member on that node has received the state. Succeeds if the node is a voter
     * already, so the call can be repeated after a timeout. The node must be in the ring; do not add a satellite.
     *
     * <p>The futures of this method and the next three complete on threads of the library, not on the callback
     * executor.
     */
    public CompletableFuture<Void> addVoter(int nodeId) {
        return forAdministrator(objects.replica().addVoter(checkNodeId(nodeId)));
    }

    /** Removes a voter. A member on that node continues without a vote. Succeeds if the node is no voter. */
    public CompletableFuture<Void> removeVoter(int nodeId) {
        return forAdministrator(objects.replica().removeVoter(checkNodeId(nodeId)));
    }

    /**
     * Ends the state {@link CoordinatorStatus.State#STATE_LOST}. The group continues with the newest state among the
     * reachable members, so completed writes may be undone. Members must run on a majority of the voters' nodes. Does
     * nothing if the group is available.
     *
     * <p>The call never begins an empty state. It fails if no reachable member has a state, and times out if the member
     * with the newest one fails or is cut off in the meantime.
     */
    public CompletableFuture<Void> continueAfterLoss() {
        return forAdministrator(objects.replica().continueAfterLoss());
    }

    /**
     * Begins with an empty state, although the group has had a state or an absent voter may have one. Use it if all
     * copies are lost, or for a first start without one voter. Members must run on a majority of the voters' nodes.
     * Fails if a reachable member has a state.
     */
    public CompletableFuture<Void> startEmpty() {
        return forAdministrator(objects.replica().startEmpty());
    }

    /** An operator must be able to repair the group while the application blocks its executor. */
    private CompletableFuture<Void> forAdministrator(CompletableFuture<Void> operation) {
        return objects.callbacks().toOwn(SharedObjects.translate(operation));
    }

    /**
     * Hands over this member's locks and leaves the group. The node stays a voter. The method blocks during these
     * steps:
     *
     * <ol>
     * <li>No handle is held any more, and waiting lock requests fail.
     * <li>{@link LeaderListener#revoked} and the callbacks of {@link LockHandle#lost} run, and other threads release
     *     their locks, for at most the {@linkplain Builder#revocationTimeout revocation timeout}. Reads and writes still
     *     work, and each lock passes on when its holder has finished.
     * <li>Pending operations fail, and this member's locks and ephemeral entries are removed.
     * <li>The data directory is closed, for at most 10 seconds.
     * </ol>
     *
     * <p>While the JVM exits, a lock that is still in use after the timeout does not pass on. The method then returns
     * without leaving the group, and the lock passes on when its holder has finished or the JVM has exited.
     *
     * <p>An interrupt does not shorten the wait, and the thread keeps its interrupt status. Concurrent calls all wait.
     * A call from a holder's callback does not wait for that holder, so stop its work first. Neither does a call
     * from the thread that has acquired a handle, unless another thread has read the handle's token or state.
     */
    @Override
    public void close() {
        if (objects.locks().gate().closeAndWait()) {
            awaitClosed(leaveNow());
        }
    }

    private static void awaitClosed(CompletableFuture<Void> closed) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_SECONDS);
        boolean wasInterrupted = false;
        while (true) {
            try {
                closed.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                break;
            } catch (InterruptedException e) {
                wasInterrupted = true;
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn("The member has not closed its state yet. Check its disk: {}", e.toString());
                break;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes this member without blocking, as a simulation must. */
    CompletableFuture<Void> leave() {
        return objects.locks().gate().close().thenCompose(revoked -> leaveNow());
    }

    private CompletableFuture<Void> leaveNow() {
        BeanRegistration registered = bean;
        if (registered != null) {
            registered.close();
        }
        objects.watchdog().close();
        objects.locks().unavailable();
        objects.availability().set(false);
        objects.replica().close();
        objects.endLockRequests(); // A stalled disk can keep the replica from closing.
        return objects.replica().closed();
    }

    private final class Hosted extends HostedCoordinator {
        /**
         * Counts the calls of {@link #rejoin}, each of which cancels a withdrawal that still waits. Guarded by this.
         */
        private long rejoins;

        @Override
        public Replica replica() {
            return objects.replica();
        }

        @Override
        public void onStatusChange(Runnable task) {
            statusTask.set(task);
        }

        @Override
        public void setNodeList(NodeList nodes) {
            nodeList = nodes;
        }

        @Override
        public synchronized CompletableFuture<Void> withdraw(String reason) {
            long rejoinsBefore = rejoins;
            return objects.locks().gate().suspend().thenRun(() -> withdrawUnlessRejoined(rejoinsBefore, reason));
        }

        private synchronized void withdrawUnlessRejoined(long rejoinsBefore, String reason) {
            if (rejoins == rejoinsBefore) {
                objects.replica().withdraw(reason);
            }
        }

        @Override
        public synchronized void rejoin() {
            rejoins++;
            objects.replica().rejoin();
            objects.locks().gate().resume();
        }

        @Override
        public LockUse awaitAtClose(String lock) {
            return objects.locks().gate().awaitAtClose(lock);
        }

        @Override
        public boolean keepsLockUntilExit() {
            return objects.locks().gate().keepsLockUntilExit();
        }

        @Override
        public Subscription onNodesChange(Consumer<List<Integer>> listener) {
            return liveNodes.subscribe(listener);
        }

        @Override
        public MapSweeper sweeper() {
            return objects.sweeper();
        }

        @Override
        public MemberWatchdog watchdog() {
            return objects.watchdog();
        }

        @Override
        public boolean isInCallback() {
            return objects.locks().gate().isInCallback();
        }
    }
}
