package carousel.common.log;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Waits for futures, and logs the failures of those that no caller waits for. The methods are thread-safe. Only {@code
 * await} and {@code tryAwait} block; they never cancel the future, and throw {@link CancellationException} if it was
 * cancelled. The parameter {@code action} starts the log line, as in "Sending the report failed".
 */
@SuppressWarnings("FutureReturnValueIgnored") // The logging methods end the chain of futures.
public final class Futures {
    private Futures() {}

    /** Removes the {@link CompletionException} and {@link ExecutionException} wrappers from a future's failure. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /**
     * Waits for a result, and throws the caller's own exception if there is none.
     *
     * @param onFailure creates the exception from the {@link #cause} of the future's failure
     * @param onTimeout creates the exception for a future that is still incomplete after the timeout
     */
    public static <T extends @Nullable Object, X extends Exception> T await(
            Future<T> future, Duration timeout, Function<Throwable, X> onFailure, Supplier<X> onTimeout)
            throws X, InterruptedException {
        try {
            return future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw onFailure.apply(cause(e));
        } catch (TimeoutException e) {
            throw onTimeout.get();
        }
    }

    /**
     * Waits like {@link #await(Future, Duration, Function, Supplier)}, for a caller that cannot throw {@link
     * InterruptedException}. An interrupt ends the wait with the exception from {@code onInterrupt}, and the thread's
     * interrupt status remains set.
     */
    public static <T extends @Nullable Object, X extends Exception> T await(
            Future<T> future,
            Duration timeout,
            Function<Throwable, X> onFailure,
            Supplier<X> onTimeout,
            Function<InterruptedException, X> onInterrupt)
            throws X {
        try {
            return await(future, timeout, onFailure, onTimeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onInterrupt.apply(e);
        }
    }

    /** Waits for a result that the caller can do without. Returns nothing after a failure, a timeout or a null. */
    public static <T> Optional<T> tryAwait(Future<? extends @Nullable T> future, Duration timeout)
            throws InterruptedException {
        try {
            return Optional.ofNullable(future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Logs a warning if the future fails. Cancellation is not a failure. */
    public static void logFailure(CompletionStage<?> future, Logger log, String action) {
        onFailure(future, cause -> log.warn("{} failed", action, cause));
    }

    /** Logs a debug line if the future fails. Use it for a failure that is normal, for example while the node stops. */
    public static void logFailureAtDebug(CompletionStage<?> future, Logger log, String action) {
        onFailure(future, cause -> log.debug("{} failed: {}", action, cause.toString()));
    }

    private static void onFailure(CompletionStage<?> future, Consumer<Throwable> handler) {
        future.whenComplete((result, failure) -> {
            Throwable cause = failure == null ? null : cause(failure);
            if (cause != null && !(cause instanceof CancellationException)) {
                handler.accept(cause);
            }
        });
    }

    /**
     * Passes the outcome of a future to a handler, as {@link CompletionStage#whenComplete} does. The handler is
     * responsible for a failure of the future. Only an exception from the handler itself is logged.
     */
    public static <T extends @Nullable Object> void whenDone(
            CompletionStage<T> future, Logger log, String action, BiConsumer<T, @Nullable Throwable> handler) {
        logFailure(
                future.handle((result, failure) -> {
                    handler.accept(result, failure);
                    return Boolean.TRUE;
                }),
                log,
                action);
    }

    /**
     * Wraps a task for an executor service, which would store an exception in the task's future and stop repeating the
     * task. The wrapper logs the exception instead.
     */
    public static Runnable loggingFailure(Logger log, String action, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | LinkageError | AssertionError e) {
                log.warn("{} failed", action, e);
            }
        };
    }

    /**
     * Discards a future whose failure is harmless or is reported in another way, such as that of closing a Netty
     * channel or of a task from {@link #loggingFailure}.
     */
    public static void ignore(Future<?> future) {}
}
