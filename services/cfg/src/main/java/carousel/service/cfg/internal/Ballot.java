package carousel.service.cfg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One vote on a shutdown. It ends when all listeners have responded, when it times out, or when its result is
 * cancelled.
 */
final class Ballot {
    private static final Logger LOG = SubsystemLog.of("CFG");

    private final Executor executor;
    private final ShutdownMode mode;
    private final long timeoutMillis;
    private final Map<ShutdownListener, CompletableFuture<Boolean>> votes = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    /** Completes when the vote ends, and fails on timeout. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private volatile boolean open;

    Ballot(Executor executor, ShutdownMode mode, long timeoutMillis) {
        this.executor = executor;
        this.mode = mode;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Starts the timeout once the initial listeners have been asked. Ends the vote immediately if no response is
     * pending.
     */
    void open() {
        Futures.logFailure(
                finished.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                        .handle((none, failure) -> failure)
                        .thenAcceptAsync(this::close, executor),
                LOG,
                "Closing the shutdown vote");
        Futures.whenDone(result, LOG, "Ending the shutdown vote", (none, failure) -> finished.complete(null));
        open = true;
        count();
    }

    /** Returns a future that completes when the node may shut down. */
    CompletableFuture<Void> result() {
        return result;
    }

    boolean isFinished() {
        return finished.isDone();
    }

    void requestVote(ShutdownListener listener) {
        CompletableFuture<Boolean> vote = new CompletableFuture<>();
        if (!isFinished() && votes.putIfAbsent(listener, vote) == null) {
            executor.execute(() -> requestVote(listener, vote));
            Futures.whenDone(vote, LOG, "Counting a shutdown vote", (agreed, failure) -> count());
            Futures.whenDone(
                    finished,
                    LOG,
                    "Cancelling a shutdown vote",
                    (none, failure) -> executor.execute(() -> vote.cancel(false)));
        }
    }

    private void requestVote(ShutdownListener listener, CompletableFuture<Boolean> vote) {
        try {
            CompletionStage<Boolean> response = listener.shutdownRequested(mode);
            response.whenComplete((agreed, failure) -> {
                if (failure == null && agreed != null) {
                    vote.complete(agreed);
                } else {
                    failed(vote, failure);
                }
            });
            Futures.whenDone(
                    vote,
                    LOG,
                    "Cancelling a shutdown vote",
                    (agreed, failure) -> response.toCompletableFuture().cancel(false));
        } catch (RuntimeException | LinkageError e) {
            failed(vote, e);
        }
    }

    /** Counts a failed listener as agreeing, like a client that crashed. */
    private static void failed(CompletableFuture<Boolean> vote, @Nullable Throwable failure) {
        if (vote.complete(true)) {
            LOG.error("A shutdown listener failed, which counts as agreeing to the shutdown", failure);
        }
    }

    /** Removes a listener from the vote, whether or not it has responded. */
    void withdraw(ShutdownListener listener) {
        CompletableFuture<Boolean> vote = votes.remove(listener);
        if (vote != null) {
            vote.complete(true); // cancels the listener's pending response
            count();
        }
    }

    private void count() {
        if (open && votes.values().stream().allMatch(CompletableFuture::isDone)) {
            finished.complete(null);
        }
    }

    private void close(@Nullable Throwable failure) {
        boolean timedOut = failure instanceof TimeoutException;
        boolean agreed = !timedOut && votes.values().stream().allMatch(Ballot::isYes);
        if (agreed || mode == ShutdownMode.REGARDLESS) {
            result.complete(null);
        } else {
            result.completeExceptionally(rejection(timedOut ? failure : null));
        }
    }

    private static boolean isYes(CompletableFuture<Boolean> vote) {
        return vote.isDone() && !vote.isCancelled() && vote.join();
    }

    private CorosyncException rejection(@Nullable Throwable timeout) {
        CorosyncException rejection = new CorosyncException(
                CorosyncStatus.BUSY,
                timeout == null
                        ? "A shutdown listener vetoed the shutdown."
                        : "A shutdown listener did not respond within " + timeoutMillis + " ms.");
        if (timeout != null) {
            rejection.initCause(timeout);
        }
        return rejection;
    }
}
