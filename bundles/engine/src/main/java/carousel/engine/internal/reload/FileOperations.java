package carousel.engine.internal.reload;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Runs the file operations of a configuration change in order, on another thread. Call it only on the event loop.
 *
 * <p>The event loop waits for each operation, because a Corosync daemon switches to a new cluster key as soon as the
 * token returns, so this node must read the key before it forwards the token. The wait is shorter than the pause
 * that the ring tolerates, so that a stalled disk does not get the node evicted.
 */
public final class FileOperations {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final long IDLE_SECONDS = 5;

    /**
     * How long the event loop waits for an operation: the tolerated pause divided by the given number. All waits of
     * one reload together stay below that pause.
     */
    enum Wait {
        /** For reading corosync.conf and the cluster key, because a node that gets the key late leaves the ring. */
        LONG(2),
        SHORT(5);

        private final int perToleratedPause;

        Wait(int perToleratedPause) {
            this.perToleratedPause = perToleratedPause;
        }
    }

    private final EventLoop loop;
    private final Executor thread;
    private final LongSupplier toleratedPauseMillis;

    /** The last operation that the event loop gave up waiting for. */
    private CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

    /** Creates an instance whose worker thread exits when it is idle. */
    public FileOperations(EventLoop loop, LongSupplier toleratedPauseMillis) {
        this(loop, ThreadPools.upTo(1, "carousel-files", Duration.ofSeconds(IDLE_SECONDS)), toleratedPauseMillis);
    }

    FileOperations(EventLoop loop, Executor thread, LongSupplier toleratedPauseMillis) {
        this.loop = loop;
        this.thread = thread;
        this.toleratedPauseMillis = toleratedPauseMillis;
    }

    /**
     * Runs a file operation on the worker thread and waits a limited time for it.
     *
     * @param description what the operation does, for the log
     * @return a future that is already complete if the disk responded in time, and otherwise completes on the event
     *     loop
     */
    <T> CompletableFuture<T> run(String description, Wait wait, Callable<T> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        thread.execute(() -> complete(result, operation));
        if (result.isDone() || (overdue.isDone() && await(description, wait, result))) {
            return result;
        }
        overdue = result;
        return result.whenCompleteAsync((value, failure) -> {}, loop);
    }

    @SuppressWarnings("CatchingUnchecked") // The caller gets every failure through the future.
    private static <T> void complete(CompletableFuture<T> result, Callable<T> operation) {
        try {
            result.complete(operation.call());
        } catch (Exception | LinkageError | AssertionError e) {
            result.completeExceptionally(e);
        }
    }

    private boolean await(String description, Wait wait, CompletableFuture<?> result) {
        long waitMillis = toleratedPauseMillis.getAsLong() / wait.perToleratedPause;
        try {
            result.get(waitMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            LOG.info("{} takes more than {} ms and continues in the background", description, waitMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return result.isDone();
    }
}
