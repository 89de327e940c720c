package carousel.blocks.internal.raft;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.totem.RingId;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.Invariants;
import carousel.blocks.internal.raft.message.Envelope;
import carousel.blocks.internal.raft.message.RaftMessage;
import carousel.blocks.internal.replication.BatchDelay;
import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.HeapTooSmallError;
import carousel.blocks.internal.replication.LostTasks;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Restriction;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.storage.DiskStore;
import carousel.common.log.Futures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the replication protocol to a process group, and confines it to one thread at a time. The comments call that
 * one the protocol thread, although it can be borrowed (see {@link #dispatch}).
 */
public final class GroupReplica implements Replica {
    /** The number of tasks after which the protocol sends its output even if more tasks are queued. */
    private static final int MAX_BATCH = 512;

    /** Only a bulk transfer has longer datagrams, and it must not occupy the thread that passes the token. */
    private static final int MAX_DISPATCHED_BYTES = 16 << 10;

    private static final ReplicaDiagnosis CLOSED =
            new ReplicaDiagnosis(State.CLOSED, "This member has left its group.");

    private final ReplicaSettings settings;
    private final Environment environment;
    private final MemoryLimits limits;
    private final Executor thread;
    private final Engine engine;
    private final Cpg cpg;
    private final LostTasks lostTasks;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final BatchDelay batchDelay = new BatchDelay(System::nanoTime);
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Starts as true, so that no task runs before the constructor has assigned the session. */
    private final AtomicBoolean isScheduled = new AtomicBoolean(true);

    private final AtomicInteger pendingOperations = new AtomicInteger();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicBoolean hasDroppedMessage = new AtomicBoolean();

    /** While this is true, a thread is certain to set it to false and then to schedule or run the queued tasks. */
    private volatile boolean isSendDeferred;

    private volatile boolean isClosing;
    private volatile boolean hasSessionEnded;
    private volatile CpgSession session;

    /** The listener of the session, or null after leaving. */
    private volatile @Nullable Listener listener;

    /**
     * Joins a group.
     *
     * @param machine in its initial state
     * @throws carousel.api.CorosyncException if {@link Cpg#join} does
     */
    public static GroupReplica open(Cpg cpg, ReplicaSettings settings, Machine machine, Environment environment) {
        return open(cpg, settings, machine, environment, new LostTasks());
    }

    /** Joins a group for an owner that has tasks of its own. The member fails if either of them loses a task. */
    public static GroupReplica open(
            Cpg cpg, ReplicaSettings settings, Machine machine, Environment environment, LostTasks lostTasks) {
        GroupReplica replica = new GroupReplica(cpg, settings, machine, environment, lostTasks);
        replica.thread.execute(replica::runTasks);
        return replica;
    }

    /**
     * Returns the cluster id in a data directory that no member has opened yet, or {@link ClusterId#NONE}. Blocks.
     *
     * @throws IOException if the directory is unreadable or damaged
     */
    public static ClusterId storedClusterId(Path directory) throws IOException {
        byte[] metadata = DiskStore.readMetadata(directory);
        return metadata == null
                ? ClusterId.NONE
                : StoreWriter.Metadata.decode(metadata).clusterId();
    }

    /** Returns whether a member has opened a data directory. Blocks. */
    public static boolean isInUse(Path directory) throws IOException {
        return DiskStore.isInUse(directory);
    }

    private GroupReplica(
            Cpg cpg, ReplicaSettings settings, Machine machine, Environment environment, LostTasks lostTasks) {
        this.cpg = cpg;
        this.lostTasks = lostTasks;
        this.settings = settings;
        this.environment = environment;
        limits = new MemoryLimits(environment.heapBytes());
        thread = environment.newSerialExecutor("replication-" + settings.group());
        engine = new Engine(settings, machine, environment, new Connection(), () -> closed.complete(null));
        tasks.add(engine::start);
        Listener first = new Listener();
        listener = first;
        session = join(cpg, settings, first);
    }

    /** The listener only queues tasks, so it needs no thread and never causes back-pressure in the cpg service. */
    private static CpgSession join(Cpg cpg, ReplicaSettings settings, Listener listener) {
        return cpg.join(JoinRequest.of(settings.group()).withCurrentRing().withExecutor(Runnable::run), listener);
    }

    @Override
    public GroupMember address() {
        return session.self();
    }

    @Override
    public CompletableFuture<byte[]> submit(ByteBuffer command) {
        int sizeBytes = command.remaining();
        if (sizeBytes > MAX_COMMAND_BYTES) {
            return rejection(
                    Kind.TOO_BIG,
                    "The command has " + sizeBytes + " bytes, expected at most " + MAX_COMMAND_BYTES + ".");
        }
        byte[] bytes = new byte[sizeBytes];
        command.get(command.position(), bytes);
        // The session is read on the caller's thread, because the caller may have just checked a lock of it (Z-13).
        long incarnation = engine.applier().incarnation();
        return start(
                sizeBytes,
                engine.applier().isHandOver(bytes),
                operation -> engine.submit(bytes, incarnation, operation));
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        return start(engine::readBarrier);
    }

    @Override
    public CompletableFuture<Void> addVoter(int nodeId) {
        return changeConfiguration((requests, operation) -> requests.changeVoters(nodeId, true, operation));
    }

    @Override
    public CompletableFuture<Void> removeVoter(int nodeId) {
        return changeConfiguration((requests, operation) -> requests.changeVoters(nodeId, false, operation));
    }

    @Override
    public CompletableFuture<Void> raiseRevisions(long minimum) {
        return changeConfiguration((requests, operation) -> requests.raiseRevisions(minimum, operation));
    }

    @Override
    public CompletableFuture<Void> changeAddresses(NodeAddresses next) {
        return changeConfiguration((requests, operation) -> requests.changeAddresses(next, operation));
    }

    private CompletableFuture<Void> changeConfiguration(
            BiConsumer<ConfigurationRequests, PendingOperation<Void>> change) {
        return start(
                operation -> engine.changeConfiguration(operation, requests -> change.accept(requests, operation)));
    }

    @Override
    public CompletableFuture<Void> continueAfterLoss() {
        return start(operation -> engine.recover(Recovery.Goal.CONTINUE, operation));
    }

    @Override
    public CompletableFuture<Void> forceRecovery() {
        return start(operation -> engine.recover(Recovery.Goal.FORCE, operation));
    }

    @Override
    public CompletableFuture<Void> startEmpty() {
        return start(operation -> engine.recover(Recovery.Goal.START_EMPTY, operation));
    }

    @Override
    public boolean isUpgraded() {
        return engine.isUpgraded();
    }

    @Override
    public long smallestHeapBytes() {
        return engine.smallestHeapBytes();
    }

    @Override
    public boolean isInOtherCluster() {
        return engine.isInOtherCluster();
    }

    @Override
    public void setInitialVoters(Voters voters) {
        post(() -> engine.setInitialVoters(voters));
    }

    @Override
    public void restrict(Restriction restriction) {
        post(() -> engine.restrict(restriction));
    }

    @Override
    public void enableAutoContinue() {
        post(engine::enableAutoContinue);
    }

    @Override
    public @Nullable ClusterId clusterId() {
        return engine.clusterId();
    }

    @Override
    public void withdraw(String reason) {
        post(() -> engine.setWithdrawn(reason));
    }

    @Override
    public void rejoin() {
        post(() -> engine.setWithdrawn(null));
    }

    @Override
    public BooleanSupplier availability() {
        BooleanSupplier period = engine.applier().availability();
        return () -> lostTasks.cause() == null && period.getAsBoolean();
    }

    private <T> CompletableFuture<T> start(Consumer<PendingOperation<T>> action) {
        return start(0, false, action);
    }

    /** @param isUrgent whether another member waits for the operation, so that it must not wait for a batch */
    private <T> CompletableFuture<T> start(int sizeBytes, boolean isUrgent, Consumer<PendingOperation<T>> action) {
        if (isClosing || lostTasks.cause() != null) {
            return rejection(Kind.NOT_APPLIED, status().reason());
        }
        int count = pendingOperations.incrementAndGet();
        long bytes = pendingBytes.addAndGet(sizeBytes);
        Runnable release = () -> {
            pendingOperations.decrementAndGet();
            pendingBytes.addAndGet(-sizeBytes);
        };
        if (count > MAX_PENDING || (sizeBytes > 0 && bytes > limits.backlogBytes())) {
            release.run();
            return rejection(
                    Kind.QUEUE_FULL,
                    (count > MAX_PENDING
                                    ? MAX_PENDING + " operations are already pending."
                                    : "The pending commands would exceed " + limits.backlogBytes()
                                            + " bytes, which is 1/8 of the heap.")
                            + " Wait for some to complete.");
        }
        PendingOperation<T> operation = new PendingOperation<>(
                settings.executor(),
                environment.monotonicMillis() + settings.timeout().toMillis(),
                release);
        tasks.add(() -> action.accept(operation));
        try {
            boolean expectsMore = batchDelay.submitted(isUrgent);
            scheduleSubmission(count == 1 && !expectsMore);
        } catch (OutOfMemoryError e) {
            throw lostTasks.rethrow(e);
        }
        return operation.future;
    }

    /**
     * Lets the caller send a lone operation itself. The callbacks of one batch usually submit the next batch, and their
     * thread can then send that too.
     */
    private void scheduleSubmission(boolean isLone) {
        if (isSendDeferred) {
            return;
        }
        isSendDeferred = true;
        if (!environment.hasRealThreads() || !CallbackExecutor.SHARED.tryRunAfterBurst(this::sendDeferred)) {
            isSendDeferred = false;
            // A virtual thread can lose its carrier to the application in the middle of the protocol. An interrupt
            // would close the channel of a log file.
            Thread caller = Thread.currentThread();
            if (isLone && !caller.isVirtual() && !caller.isInterrupted()) {
                runOneOrSchedule();
            } else {
                schedule();
            }
        }
    }

    private void sendDeferred() {
        isSendDeferred = false;
        if (engine.isReady() && isScheduled.compareAndSet(false, true)) {
            runTasks();
        } else {
            schedule();
        }
    }

    private <T> CompletableFuture<T> rejection(Kind kind, String reason) {
        return CompletableFuture.failedFuture(new ReplicationException(kind, status().state(), reason));
    }

    @Override
    public CompletableFuture<Void> ready() {
        if (isClosing || lostTasks.cause() != null) {
            return rejection(Kind.NOT_APPLIED, status().reason());
        }
        if (engine.isReady()) {
            return CompletableFuture.completedFuture(null);
        }
        PendingOperation<Void> operation = new PendingOperation<>(settings.executor(), Long.MAX_VALUE, () -> {});
        enqueue(() -> engine.awaitReady(operation));
        return operation.future;
    }

    @Override
    public ReplicaStatus status() {
        boolean hasStopped = engine.hasStopped();
        ReplicaStatus status = engine.status(pendingOperations.get());
        Throwable loss = lostTasks.cause();
        if (loss != null && !(hasStopped && status.state() == State.CLOSED)) {
            return status.afterLeaving(State.FAILED, describeLoss(loss));
        }
        return isClosing && !hasStopped ? status.afterLeaving(CLOSED.state(), CLOSED.reason()) : status;
    }

    private static String describeLoss(Throwable cause) {
        return "This member has left its group, because it could not complete a task: " + cause
                + ". Restart the application.";
    }

    @Override
    public void probe(Runnable then) {
        environment.schedule(
                0,
                lostTasks.guard(() -> enqueue(() -> {
                    if (engine.hasStopped()) {
                        then.run();
                    } else {
                        engine.applier().run(then);
                    }
                })));
    }

    @Override
    public void abort() {
        engine.endAvailability();
        enqueue(engine::finishStop);
        session.close();
    }

    @Override
    public void close() {
        isClosing = true;
        enqueue(() -> engine.stop(CLOSED.state(), CLOSED.reason(), null));
        engine.endAvailability();
    }

    @Override
    public boolean isLeaving() {
        return isClosing || hasSessionEnded || engine.hasStopped();
    }

    @Override
    public CompletableFuture<Void> closed() {
        PendingOperation<Void> operation = new PendingOperation<>(settings.executor(), Long.MAX_VALUE, () -> {});
        Futures.ignore(closed.thenRun(() -> operation.complete(null)));
        return operation.future;
    }

    private void enqueue(Runnable task) {
        tasks.add(task);
        schedule();
    }

    private void schedule() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                thread.execute(this::runTasks);
            } catch (OutOfMemoryError e) {
                isScheduled.set(false);
                throw lostTasks.rethrow(e);
            }
        }
    }

    private void post(Runnable task) {
        enqueue(() -> {
            if (!engine.hasStopped()) {
                task.run();
            }
        });
    }

    /**
     * Runs a task on the calling thread if the protocol is idle, and queues it otherwise. Waking a thread costs more than
     * handling a message, and a write would need five more wake-ups. The protocol never blocks, and a member that is
     * still starting or catching up keeps its longer work on its own thread.
     */
    private void dispatch(Runnable task) {
        tasks.add(task);
        runOneOrSchedule();
    }

    private void runOneOrSchedule() {
        if (environment.hasRealThreads() && engine.isReady() && isScheduled.compareAndSet(false, true)) {
            runTasks(1);
        } else {
            schedule();
        }
    }

    private void runTasks() {
        if (environment.hasRealThreads()) {
            batchDelay.await();
        }
        runTasks(MAX_BATCH);
    }

    private void runTasks(int maxCount) {
        lostTasks.beginWork();
        try {
            Throwable loss = lostTasks.cause();
            if (loss != null && !engine.hasStopped()) {
                engine.stop(State.FAILED, describeLoss(loss), null);
            }
            for (int count = 0; count < maxCount; count++) {
                Runnable task = tasks.poll();
                if (task == null) {
                    break;
                }
                task.run();
            }
            if (!engine.hasStopped()) {
                engine.flush();
            }
        } catch (Invariants.Violation e) {
            engine.stop(State.FAILED, Objects.requireNonNull(e.getMessage()), e);
        } catch (OutOfMemoryError e) {
            lostTasks.add(e);
            engine.stop(State.FAILED, describeLoss(e), null);
        } catch (RuntimeException | Error e) {
            stop("replication", e);
        } finally {
            lostTasks.endWork();
            isScheduled.set(false);
            if (!tasks.isEmpty()) {
                schedule();
            }
        }
    }

    private void stop(String part, Throwable cause) {
        if (cause instanceof HeapTooSmallError) {
            engine.stop(State.FAILED, "This member has left its group. " + cause.getMessage(), null);
            return;
        }
        String detail =
                cause instanceof IOException && cause.getMessage() != null ? cause.getMessage() : cause.toString();
        engine.stop(State.FAILED, "This member has left its group, because its " + part + " failed: " + detail, cause);
    }

    private final class Connection implements ReplicaHost {
        @Override
        public void post(Runnable task) {
            GroupReplica.this.post(task);
        }

        @Override
        public void dispatch(Runnable task) {
            GroupReplica.this.dispatch(() -> {
                if (!engine.hasStopped()) {
                    task.run();
                }
            });
        }

        @Override
        public void fail(String part, Throwable cause) {
            if (cause instanceof OutOfMemoryError) {
                lostTasks.add(cause); // The next line may fail too.
            }
            post(() -> stop(part, cause));
        }

        @Override
        public Runnable guard(Runnable task) {
            return lostTasks.guard(task);
        }

        @Override
        public Executor tracking(Executor target) {
            return lostTasks.tracking(target);
        }

        @Override
        public void ownCommandCommitted() {
            batchDelay.committed();
        }

        @Override
        public void leave() {
            listener = null;
            session.close();
        }

        @Override
        public void join() {
            Listener next = new Listener();
            listener = next;
            session = GroupReplica.join(cpg, settings, next);
        }

        @Override
        public CpgSession session() {
            return session;
        }
    }

    private final class Listener implements DatagramListener {
        /** Runs a task on the protocol thread, unless the member has left this listener's session. */
        private void post(Runnable task) {
            GroupReplica.this.post(() -> {
                if (equals(listener)) {
                    task.run();
                }
            });
        }

        /** Returns the task for a received message, whose memory counts until the protocol thread takes it. */
        private Runnable counted(int sizeBytes, Runnable task) {
            receivedBytes.addAndGet(sizeBytes);
            return () -> {
                receivedBytes.addAndGet(-sizeBytes);
                if (equals(listener)) {
                    task.run();
                }
            };
        }

        @Override
        public void datagramReceived(GroupMember sender, ByteBuffer datagram) {
            if (receivedBytes.get() > limits.queueBytes()) {
                return; // The sender repeats what matters.
            }
            Runnable task = counted(datagram.remaining(), () -> engine.inbox().datagramReceived(sender, datagram));
            if (datagram.remaining() <= MAX_DISPATCHED_BYTES) {
                dispatch(task);
            } else {
                enqueue(task);
            }
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (receivedBytes.get() <= limits.queueBytes() || !isReplaceable(message) || sender.equals(address())) {
                enqueue(counted(message.remaining(), () -> engine.inbox().delivered(sender, message)));
            } else if (hasDroppedMessage.compareAndSet(false, true)) {
                GroupReplica.this.post(() -> {
                    hasDroppedMessage.set(false);
                    engine.messageDropped();
                });
            }
        }

        /** Returns whether the protocol can obtain the content of a message again. */
        private boolean isReplaceable(ByteBuffer message) {
            RaftMessage.Type type = Envelope.type(message);
            return type != null && type != RaftMessage.Type.REPORT;
        }

        @Override
        public void membershipChanged(GroupChange change) {
            if (change.members().isEmpty()) {
                endAvailability(); // The node is stopping, and the other members will not wait for the lease.
            }
            post(() -> engine.membershipChanged(address(), change.members(), change.left()));
        }

        @Override
        public void ringChanged(RingId ring, List<Integer> nodes) {
            post(() -> engine.ringChanged(ring.sequence(), nodes));
        }

        @Override
        public void sessionEnded(String reason) {
            if (equals(listener)) {
                hasSessionEnded = true;
            }
            endAvailability();
            post(() -> engine.stop(State.FAILED, reason, null));
        }

        private void endAvailability() {
            if (equals(listener)) {
                engine.endAvailability();
            }
        }
    }
}
