package carousel.blocks.internal.host;

import carousel.api.process.DaemonThreads;
import carousel.blocks.internal.replication.LostTasks;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a broken member out of its group. It has a thread of its own, because the member's executors and timers may be
 * what is broken. It counts its rounds instead of time, so a pause of the JVM is no failure. Thread-safe.
 */
public final class MemberWatchdog {
    /** The rounds for which a probe may be pending while no thread works for the member. */
    public static final int MAX_STALLED_ROUNDS = 20;

    /** A member that is joining can have a large state to load, perhaps with a fraction of a CPU. */
    private static final int MAX_JOINING_ROUNDS = 120;

    /** The event loop is absent for a moment while its bundle restarts. */
    private static final int MAX_DEAD_NODE_ROUNDS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(MemberWatchdog.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Replica replica;
    private final LostTasks lostTasks;
    private final Consumer<Runnable> probe;
    private final Runnable endLocks;
    private final CompletableFuture<Void> left;
    private final List<Runnable> failureTasks = new CopyOnWriteArrayList<>();

    private volatile BooleanSupplier isNodeAlive = () -> true;
    private volatile Runnable stopNode = () -> {};
    private volatile boolean isProbing;
    private volatile boolean isClosed;
    private volatile @Nullable Thread thread;

    // Confined to the thread that calls check.
    private int stalledRounds;
    private int deadNodeRounds;
    private long failedThreadStarts;
    private boolean hasLogged;
    private boolean hasAborted;

    /** @param probe runs its argument after it has passed through all of the member's timers and queues */
    public MemberWatchdog(Replica replica, LostTasks lostTasks, Consumer<Runnable> probe, Runnable endLocks) {
        this.replica = replica;
        this.lostTasks = lostTasks;
        this.probe = probe;
        this.endLocks = endLocks;
        left = replica.closed();
    }

    /** Begins to call {@link #check} once per second. */
    public void start() {
        thread = DaemonThreads.startWhenPossible(DaemonThreads.create("carousel-watchdog", this::run));
    }

    /** Ties the member to an embedded node, so that neither continues if the other is broken. */
    public void watchNode(BooleanSupplier isAlive, Runnable stop) {
        isNodeAlive = isAlive;
        stopNode = stop;
    }

    /** Adds a task that runs in every round once only a restart can bring the member back. */
    public void whileFailed(Runnable task) {
        failureTasks.add(task);
    }

    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!isClosed) {
            try {
                LockSupport.parkNanos(ROUND_NANOS);
                checkAndLog();
            } catch (OutOfMemoryError e) {
                // The next round repeats the step.
            }
        }
    }

    private void checkAndLog() {
        try {
            check();
        } catch (RuntimeException | LinkageError e) { // A full heap can leave a class uninitialised.
            LOG.warn("The check of this member failed, and will be repeated: {}", e.toString());
        }
    }

    /** Runs one round. */
    public void check() {
        if (isClosed) {
            return;
        }
        if (lostTasks.cause() == null && !left.isDone()) {
            checkProgress();
        }
        Throwable cause = lostTasks.cause();
        try {
            if (cause != null && !hasAborted) {
                abort(cause);
            }
        } finally {
            if ((cause != null || left.isDone()) && replica.status().state() != State.CLOSED) {
                failureTasks.forEach(Runnable::run);
            }
        }
    }

    private void checkProgress() {
        deadNodeRounds = isNodeAlive.getAsBoolean() ? 0 : deadNodeRounds + 1;
        // Tasks that wait for a thread are not lost. They run when the shortage has ended.
        long failedStarts = DaemonThreads.failedStarts();
        if (!isProbing || failedStarts != failedThreadStarts) {
            stalledRounds = 0;
        } else if (!lostTasks.isWorking()) { // Any task can block, for example in the application's logger.
            stalledRounds++;
        }
        failedThreadStarts = failedStarts;
        if (deadNodeRounds >= MAX_DEAD_NODE_ROUNDS) {
            lostTasks.add(new IllegalStateException("The node's event loop has died"));
        } else if (stalledRounds >= MAX_JOINING_ROUNDS
                || (stalledRounds >= MAX_STALLED_ROUNDS && replica.status().state() != State.JOINING)) {
            lostTasks.add(new IllegalStateException("A task has not run for " + stalledRounds + " s"));
        } else if (!isProbing) {
            isProbing = true;
            try {
                probe.accept(() -> isProbing = false);
            } catch (OutOfMemoryError e) {
                isProbing = false;
            }
        }
    }

    private void abort(Throwable cause) {
        if (!hasLogged) {
            LOG.error("{}", replica.status().reason(), cause);
            hasLogged = true;
        }
        try {
            replica.abort();
            endLocks.run();
        } finally {
            stopNode.run();
        }
        hasAborted = true;
    }
}
