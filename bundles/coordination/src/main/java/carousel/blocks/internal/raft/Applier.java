package carousel.blocks.internal.raft;

import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.log.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the state machine on its own thread. The protocol thread queues the calls and never waits for them, so a state
 * machine that blocks delays no vote, acknowledgement or heartbeat. The only exception is a few {@linkplain
 * Machine#isBrief brief} calls that find that thread idle: waking it would take longer than making them.
 *
 * <p>Commands, changes of availability, snapshots and completed barriers share one queue. Whatever is queued after an
 * entry therefore sees that entry's effect, which is what makes a read after a barrier linearizable.
 */
final class Applier {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** From this many results in a batch on, delivering them together saves more wake-ups than it costs. */
    private static final int MANY_RESULTS = 4;

    private static final int MAX_BRIEF_CALLS = 3;

    private final Machine machine;
    private final Executor thread;
    private final ReplicaHost host;
    private final boolean hasRealThreads;

    /** The batches that the state machine's thread has not finished. */
    private final AtomicInteger queuedBatches = new AtomicInteger();

    // Confined to the protocol thread.
    private List<Runnable> batch = new ArrayList<>();
    private int briefCount;
    private int resultCount;
    private long queuedIndex;
    private boolean isUpgraded;

    private volatile long appliedIndex;
    private volatile boolean isAvailable;
    private volatile boolean isStopped;
    private volatile BooleanSupplier availability = () -> false;

    /** The session that the application knows of, or 0 once it has been told that the member is unavailable. */
    private volatile long incarnation;

    Applier(Machine machine, Executor thread, ReplicaHost host, boolean hasRealThreads) {
        this.machine = machine;
        this.thread = host.tracking(thread);
        this.host = host;
        this.hasRealThreads = hasRealThreads;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Returns whether the state machine has been told that the member is available. */
    boolean isAvailable() {
        return isAvailable && availability.getAsBoolean();
    }

    /** Returns the test for the period of availability that the state machine was last told of. */
    BooleanSupplier availability() {
        return availability;
    }

    long incarnation() {
        return incarnation;
    }

    /** Returns whether the state machine has yet to apply entries that it was given. */
    boolean isBusy() {
        return appliedIndex != queuedIndex;
    }

    /** See {@link Machine#isHandOver}. Any thread may call this method. */
    boolean isHandOver(byte[] command) {
        return machine.isHandOver(command);
    }

    /** Queues a task. It runs after all calls that were queued before it. */
    void run(Runnable task) {
        batch.add(task);
    }

    /** Completes an operation after all calls that were queued before it. */
    void complete(PendingOperation<Void> operation) {
        briefCount++;
        run(() -> operation.complete(null));
    }

    /** Selects the rules for the commands that are queued from now on. */
    void setUpgraded(boolean upgraded) {
        if (upgraded != isUpgraded) {
            isUpgraded = upgraded;
            run(() -> machine.setUpgraded(upgraded));
        }
    }

    /** Queues a command, and completes the operation with its outcome if this member sent it. */
    void apply(ReplicaMember sender, long revision, byte[] command, @Nullable PendingOperation<byte[]> operation) {
        resultCount += operation == null ? 0 : 1;
        briefCount += batch.size() < MAX_BRIEF_CALLS && machine.isBrief(command) ? 1 : 0;
        run(() -> {
            byte[] result;
            try {
                result =
                        machine.apply(sender, revision, ByteBuffer.wrap(command).asReadOnlyBuffer());
            } catch (RuntimeException e) { // The state machine is deterministic, so all members get this exception.
                LOG.error("The state machine threw an exception for a command from {}", sender.address(), e);
                if (operation != null) {
                    operation.fail(e);
                }
                return;
            }
            if (operation != null) {
                operation.complete(result);
            }
        });
    }

    void membersChanged(List<ReplicaMember> members, long revision) {
        run(() -> machine.membersChanged(members, revision));
    }

    void available(ReplicaMember self, BooleanSupplier period) {
        run(() -> {
            availability = period;
            incarnation = self.incarnation();
            machine.available(self);
            isAvailable = true;
        });
    }

    void unavailable() {
        run(this::reportUnavailable);
    }

    private void reportUnavailable() {
        if (isAvailable) {
            isAvailable = false;
            machine.unavailable();
            incarnation = 0;
        }
    }

    /** Queues a snapshot. One of the two handlers then runs on the state machine's thread. */
    void snapshot(Consumer<ChunkedSnapshots.Snapshot> onSuccess, Consumer<Throwable> onFailure) {
        run(() -> {
            ChunkedSnapshots.Snapshot snapshot;
            try {
                snapshot = machine.snapshot();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
                return;
            }
            onSuccess.accept(snapshot);
        });
    }

    /** Returns a restore whose methods must be called on the state machine's thread. */
    ChunkedSnapshots.Restore newRestore() {
        return new ChunkedSnapshots.Restore() {
            private ChunkedSnapshots.@Nullable Restore started;

            private ChunkedSnapshots.Restore started() {
                if (started == null) {
                    started = machine.restore();
                }
                return started;
            }

            @Override
            public void addChunk(byte[] chunk) {
                started().addChunk(chunk);
            }

            @Override
            public void finish() {
                started().finish();
            }
        };
    }

    /** Makes the queued calls, or hands them to the state machine's thread. They bring it to the given index. */
    void flush(long index) {
        if (batch.isEmpty() && index == queuedIndex) {
            return;
        }
        List<Runnable> tasks = batch;
        // The callbacks start when half of the batch is applied. They then run in parallel with the other half, and
        // rarely run out of results, which would cost another wake-up.
        int collectedCount = resultCount >= MANY_RESULTS ? tasks.size() / 2 : 0;
        boolean isBrief = briefCount == tasks.size() && briefCount <= MAX_BRIEF_CALLS;
        batch = new ArrayList<>();
        briefCount = 0;
        resultCount = 0;
        queuedIndex = index;
        if (isBrief && hasRealThreads && queuedBatches.get() == 0) {
            call(tasks, 0, index);
            return;
        }
        queuedBatches.incrementAndGet();
        thread.execute(() -> {
            call(tasks, collectedCount, index);
            queuedBatches.decrementAndGet();
        });
    }

    private void call(List<Runnable> tasks, int collectedCount, long index) {
        try {
            if (collectedCount > 0) {
                CallbackExecutor.SHARED.collect(() -> runRange(tasks, 0, collectedCount));
            }
            runRange(tasks, collectedCount, tasks.size());
            appliedIndex = index;
        } catch (Throwable e) { // Code in other JVM languages can throw checked exceptions.
            isStopped = true;
            host.fail("state machine", e);
        }
    }

    private void runRange(List<Runnable> tasks, int from, int to) {
        for (int i = from; i < to && !isStopped; i++) {
            tasks.get(i).run();
        }
    }

    /** Skips the queued calls and reports the end of availability. */
    void stop() {
        isStopped = true;
        batch = new ArrayList<>();
        thread.execute(Futures.loggingFailure(LOG, "Stopping the state machine", this::reportUnavailable));
    }
}
