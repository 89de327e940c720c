package carousel.text.log;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Handles futures that no caller waits for, whose failures would otherwise go unnoticed. The methods are thread-safe
 * and do not block. The parameter {@code action} starts the log line, as in "Sending the report failed".
 */
@SuppressWarnings("FutureReturnValueIgnored") // These methods end the chain of futures.
public final class Futures {
    private Futures() {}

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
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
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
