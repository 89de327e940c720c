package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests from any thread to the parent, and completes their futures outside the event loop. */
record ParentRequests(EventLoop loop, ParentLink parent, Function<Call, CompletableFuture<Result>> sender) {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");
    /**
     * The timeout of a request. It is needed because a parent whose ring is blocked stops reading requests but keeps
     * the connection alive.
     */
    static final long TIMEOUT_SECONDS = 5;

    ParentRequests(EventLoop loop, ParentLink parent) {
        this(loop, parent, parent::request);
    }

    /**
     * Sends a request. The future fails with the error of the parent's service, or with TRY_AGAIN if there is no parent
     * or no response in time.
     *
     * @param kind the expected type of the result
     */
    <R extends Result, T> CompletableFuture<T> query(Call call, Class<R> kind, Function<R, T> value) {
        CompletableFuture<Result> pending = new CompletableFuture<>();
        try {
            loop.execute(() -> forward(withTimeout(sender.apply(call)), pending));
        } catch (RejectedExecutionException e) {
            pending.completeExceptionally(new CorosyncException(CorosyncStatus.LIBRARY, "The node is not running."));
        }
        return pending.thenApplyAsync(
                result -> {
                    if (!kind.isInstance(result)) {
                        throw ParentKeys.errorOf(result);
                    }
                    return value.apply(kind.cast(result));
                },
                ThreadPools.shared());
    }

    /** Completes one future with the outcome of another. */
    static void forward(CompletableFuture<Result> from, CompletableFuture<Result> to) {
        Futures.whenDone(from, LOG, "Completing a request", (result, failure) -> {
            if (failure == null) {
                to.complete(result);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    /** Sends a request that has no return value. */
    CompletableFuture<Void> request(Call call) {
        return query(call, Result.Done.class, done -> done).thenAccept(done -> {});
    }

    private CompletableFuture<Result> withTimeout(CompletableFuture<Result> response) {
        LoopTimer timeout = loop.newTimer(() -> response.completeExceptionally(new CorosyncException(
                CorosyncStatus.TRY_AGAIN, "The parent did not respond within " + TIMEOUT_SECONDS + " s; try again.")));
        timeout.start(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        Futures.whenDone(response, LOG, "Cancelling a timeout", (result, failure) -> timeout.cancel());
        return response;
    }

    /** Returns whether a request failed with this status. */
    static boolean hasStatus(Throwable failure, CorosyncStatus status) {
        return Futures.cause(failure) instanceof CorosyncException error && error.status() == status;
    }

    /** Returns a future with the request's result, or with {@code substitute} if the satellite has no parent. */
    <T> CompletableFuture<T> orWithoutParent(CompletableFuture<T> request, T substitute) {
        return request.exceptionallyCompose(
                failure -> hasStatus(failure, CorosyncStatus.TRY_AGAIN) && parent.parentId() == 0
                        ? CompletableFuture.completedFuture(substitute)
                        : CompletableFuture.failedFuture(failure));
    }
}
