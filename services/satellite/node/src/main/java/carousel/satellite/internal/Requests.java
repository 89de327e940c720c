package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Brings requests of any thread to the parent, and what came of them back to other threads than the loop. */
record Requests(EventLoop loop, ParentLink parent) {
    /** A parent can keep the connection alive without reading from it, for example while its ring is blocked. */
    static final long TIMEOUT_SECONDS = 5;

    /**
     * Asks the parent; the result fails as the parent's service has refused it, or with TRY_AGAIN if there is
     * no parent or no answer in time.
     *
     * @param kind what the parent has to answer
     */
    <R extends Result, T> CompletableFuture<T> ask(Call call, Class<R> kind, Function<R, T> value) {
        CompletableFuture<Result> asked = new CompletableFuture<>();
        try {
            loop.execute(() -> {
                var unused = withTimeout(parent.request(call)).whenComplete((result, failure) -> {
                    if (failure == null) {
                        asked.complete(result);
                    } else {
                        asked.completeExceptionally(failure);
                    }
                });
            });
        } catch (RejectedExecutionException e) {
            asked.completeExceptionally(new CorosyncException(CorosyncStatus.LIBRARY, "The node does not run."));
        }
        return asked.thenApplyAsync(
                result -> {
                    if (result instanceof Result.Refused refused) {
                        throw new CorosyncException(refused.status(), refused.reason());
                    }
                    if (!kind.isInstance(result)) {
                        throw new CorosyncException(CorosyncStatus.MESSAGE_ERROR, "The parent answers " + result + ".");
                    }
                    return value.apply(kind.cast(result));
                },
                ForkJoinPool.commonPool());
    }

    /** The same for what answers nothing. */
    CompletableFuture<Void> request(Call call) {
        return ask(call, Result.Done.class, done -> done).thenAccept(done -> {});
    }

    private CompletableFuture<Result> withTimeout(CompletableFuture<Result> answer) {
        LoopTimer timeout = loop.newTimer(() -> answer.completeExceptionally(new CorosyncException(
                CorosyncStatus.TRY_AGAIN, "The parent did not answer within " + TIMEOUT_SECONDS + " s; try again.")));
        timeout.start(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        var unused = answer.whenComplete((result, failure) -> timeout.cancel());
        return answer;
    }

    /** Returns whether a request failed with this status. */
    static boolean hasStatus(Throwable failure, CorosyncStatus status) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof CorosyncException refusal && refusal.status() == status;
    }

    /** Completes like the request, but with the substitute if the request fails because there is no parent. */
    <T> CompletableFuture<T> orWithoutParent(CompletableFuture<T> request, T substitute) {
        return request.exceptionallyCompose(
                failure -> hasStatus(failure, CorosyncStatus.TRY_AGAIN) && parent.parentId() == 0
                        ? CompletableFuture.completedFuture(substitute)
                        : CompletableFuture.failedFuture(failure));
    }
}
