package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.text.log.Futures;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read or write that has not started yet, and that the caller runs either blocking or asynchronously. The last step
 * of an operation may call a codec, so it runs on the caller's thread or on the application's executor.
 */
final class DeferredOperation<T> {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredOperation.class);

    private final Supplier<CompletableFuture<Supplier<T>>> start;
    private final boolean isWrite;
    private final Callbacks callbacks;
    private final AtomicInteger pendingFutures;

    /**
     * @param start starts the operation, and returns a future with its last step
     * @param pendingFutures counts the member's futures that have not completed
     */
    DeferredOperation(
            Supplier<CompletableFuture<Supplier<T>>> start,
            boolean isWrite,
            Callbacks callbacks,
            AtomicInteger pendingFutures) {
        this.start = start;
        this.isWrite = isWrite;
        this.callbacks = callbacks;
        this.pendingFutures = pendingFutures;
    }

    /** Runs the operation and blocks. It does not need the application's executor, so a listener may call it. */
    T await() {
        try {
            return start.get().get().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            CorosyncException failure = isWrite
                    ? new OutcomeUnknownException(
                            CorosyncStatus.LIBRARY, "The thread was interrupted while its write was in flight.")
                    : new NotAppliedException(CorosyncStatus.LIBRARY, "The thread was interrupted during a read.");
            failure.initCause(e);
            throw failure;
        } catch (ExecutionException e) {
            throw unchecked(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Runs the operation without blocking. Every failure is reported through the future. */
    CompletableFuture<T> async() {
        CompletableFuture<Supplier<T>> started;
        try {
            // A future counts until the executor completes it, so that a blocked executor cannot fill the heap.
            if (pendingFutures.incrementAndGet() > Limits.MAX_PENDING_OPERATIONS) {
                throw Limits.tooManyOperations();
            }
            started = start.get();
        } catch (RuntimeException | Error e) {
            pendingFutures.decrementAndGet();
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.whenDone(
                started,
                LOG,
                "Completing an operation",
                (lastStep, failure) -> callbacks.runApplication(() -> {
                    pendingFutures.decrementAndGet();
                    if (failure != null) {
                        result.completeExceptionally(Futures.cause(failure));
                        return;
                    }
                    try {
                        result.complete(lastStep.get());
                    } catch (RuntimeException | Error e) {
                        result.completeExceptionally(e);
                    }
                }));
        return result;
    }

    /** Returns the failure of a future for a blocking method to throw, with the stack trace of the current thread. */
    static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof LimitExceededException limit) {
            return new LimitExceededException(limit.status(), limit.limit(), limit.maximum(), message(limit));
        }
        if (failure instanceof NotAppliedException rejection) {
            return new NotAppliedException(rejection.status(), message(rejection));
        }
        if (failure instanceof OutcomeUnknownException unknown) {
            return new OutcomeUnknownException(unknown.status(), message(unknown));
        }
        return failure instanceof RuntimeException other ? other : new IllegalStateException(failure);
    }

    private static String message(Throwable failure) {
        return String.valueOf(failure.getMessage());
    }
}
