package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A read or write that has not started yet, and that the caller runs once, either blocking or asynchronously. The last
 * step of an operation may call a codec, so it runs on the caller's thread or on the application's executor.
 *
 * <p>Every read and write passes through here, so the replica's future gets only one dependent stage.
 */
abstract class DeferredOperation<T> {
    /** The context that all operations of one member share. */
    static final class Context {
        final LongAdder completed = new LongAdder();
        final LongAdder notApplied = new LongAdder();
        final LongAdder unknown = new LongAdder();

        private final Callbacks callbacks;
        private final AtomicInteger pendingFutures = new AtomicInteger();

        Context(Callbacks callbacks) {
            this.callbacks = callbacks;
        }
    }

    private final Context context;
    private final boolean isWrite;

    // The outcome. It is set on the replica's thread, and published by the future or the executor that comes next.
    private @Nullable Object response;
    private @Nullable Throwable failure;

    DeferredOperation(Context context, boolean isWrite) {
        this.context = context;
        this.isWrite = isWrite;
    }

    /** Passes the operation to the replica. May throw if an argument is invalid. */
    abstract CompletableFuture<?> start();

    /** Returns the failure that a response of the state machine stands for, or null. Runs no application code. */
    @Nullable
    Throwable rejection(@Nullable Object response) {
        return null;
    }

    /** Converts the response into the result for the caller. */
    abstract T finish(@Nullable Object response);

    /** Runs the operation and blocks. It does not need the application's executor, so a listener may call it. */
    final T await() {
        try {
            // The stage counts the outcome even if this thread is interrupted first.
            start().handle(this::recordOutcome).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            CorosyncException interrupt = isWrite
                    ? new OutcomeUnknownException(
                            CorosyncStatus.LIBRARY, "The thread was interrupted while its write was in flight.")
                    : new NotAppliedException(CorosyncStatus.LIBRARY, "The thread was interrupted during a read.");
            interrupt.initCause(e);
            throw interrupt;
        } catch (ExecutionException e) {
            throw unchecked(Futures.cause(e));
        }
        if (failure != null) {
            throw unchecked(failure);
        }
        return finish(response);
    }

    /** Runs the operation without blocking. Every failure is reported through the future. */
    final CompletableFuture<T> async() {
        CompletableFuture<?> started;
        try {
            // A future counts until the executor completes it, so that a blocked executor cannot fill the heap.
            if (context.pendingFutures.incrementAndGet() > Limits.MAX_PENDING_OPERATIONS) {
                throw Limits.tooManyOperations();
            }
            started = start();
        } catch (RuntimeException | Error e) {
            context.pendingFutures.decrementAndGet();
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.ignore(started.handle((value, cause) -> {
            try {
                recordOutcome(value, cause);
                context.callbacks.runApplication(() -> complete(result));
            } catch (RuntimeException | Error e) { // For example, the heap is full. The caller must not wait forever.
                result.completeExceptionally(e);
            }
            return true;
        }));
        return result;
    }

    private void complete(CompletableFuture<T> result) {
        context.pendingFutures.decrementAndGet();
        if (failure != null) {
            result.completeExceptionally(failure);
            return;
        }
        try {
            result.complete(finish(response));
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** Stores and counts the outcome, and returns whether it is a success. */
    private boolean recordOutcome(@Nullable Object value, @Nullable Throwable cause) {
        Throwable outcome = cause == null ? rejection(value) : Failures.translate(cause);
        if (!isWrite && outcome instanceof OutcomeUnknownException) { // A read has no effect, so it can be repeated.
            outcome = new NotAppliedException(CorosyncStatus.TRY_AGAIN, message(outcome));
        }
        response = value;
        failure = outcome;
        if (outcome == null) {
            context.completed.increment();
        } else {
            (outcome instanceof NotAppliedException ? context.notApplied : context.unknown).increment();
        }
        return outcome == null;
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
