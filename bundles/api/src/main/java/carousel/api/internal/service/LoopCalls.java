package carousel.api.internal.service;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Helps a cluster service to offer an asynchronous API. It runs calls from any thread on the event loop, and completes
 * their futures on a separate executor. This class is thread-safe.
 */
public final class LoopCalls {
    /** Completes the callers' futures, so that their code never runs on the event loop. */
    private final Executor results;

    private final String detachedMessage;

    /** Written on the event loop, read by any thread. */
    private volatile @Nullable ServiceContext context;

    /**
     * Creates an instance for one service, initially detached.
     *
     * @param results the executor that completes the callers' futures
     * @param detachedMessage the error message for calls that are made while the service is detached
     */
    public LoopCalls(Executor results, String detachedMessage) {
        this.results = results;
        this.detachedMessage = detachedMessage;
    }

    /** Starts accepting calls. Call this from {@link ClusterService#attach}. */
    public void attach(ServiceContext node) {
        context = node;
    }

    /** Stops accepting calls. Call this from {@link ClusterService#detach}. */
    public void detach() {
        context = null;
    }

    /** Returns the service's context, or null while the service is detached. */
    public @Nullable ServiceContext context() {
        return context;
    }

    /** An operation that runs on the event loop. */
    @FunctionalInterface
    public interface Call<T> {
        /**
         * Performs the operation. It must complete the result, now or later, with {@link LoopCalls#complete}, {@link
         * LoopCalls#done} or {@link LoopCalls#fail}, unless it throws.
         */
        void run(ServiceContext node, CompletableFuture<T> result);
    }

    /**
     * Runs a call on the event loop, without blocking the caller. The future fails with LIBRARY if the service is
     * detached, the loop has terminated, or the call throws. An exception also propagates to the loop, which logs it.
     */
    public <T> CompletableFuture<T> call(Call<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ServiceContext attached = context;
        if (attached == null || !attached.loop().tryExecute(() -> run(call, result))) {
            failAbsent(result);
        }
        return result;
    }

    private <T> void run(Call<T> call, CompletableFuture<T> result) {
        ServiceContext node = context;
        if (node == null) {
            failAbsent(result);
            return;
        }
        try {
            call.run(node, result);
        } catch (RuntimeException | Error e) {
            fail(result, CorosyncStatus.LIBRARY, "The call failed on the event loop: " + e);
            throw e;
        }
    }

    private void failAbsent(CompletableFuture<?> result) {
        fail(result, CorosyncStatus.LIBRARY, detachedMessage);
    }

    /** Completes a future with a value, on the results executor. */
    public <T> void complete(CompletableFuture<T> result, T value) {
        results.execute(() -> result.complete(value));
    }

    /** Completes a future that has no value, on the results executor. */
    public void done(CompletableFuture<@Nullable Void> result) {
        results.execute(() -> result.complete(null));
    }

    /** Fails a future with a {@link CorosyncException}, on the results executor. */
    public void fail(CompletableFuture<?> result, CorosyncStatus status, String message) {
        results.execute(() -> result.completeExceptionally(new CorosyncException(status, message)));
    }
}
