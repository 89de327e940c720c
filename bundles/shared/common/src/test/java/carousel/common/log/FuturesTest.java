package carousel.common.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class FuturesTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private final RuntimeException broken = new IllegalStateException("broken");
    private final String warning = "warn [{} failed, Sending, " + broken + "]";

    private final List<String> lines = new ArrayList<>();
    private final Logger log = (Logger) Proxy.newProxyInstance(
            Logger.class.getClassLoader(),
            new Class<?>[] {Logger.class},
            (proxy, method, arguments) -> lines.add(method.getName() + " " + List.of(arguments)));

    @Test
    void logsTheCauseOfALaterFailure() {
        CompletableFuture<String> future = new CompletableFuture<>();
        Futures.logFailure(future.thenApply(String::strip), log, "Sending");
        future.completeExceptionally(broken);
        Futures.logFailureAtDebug(future, log, "Sending");
        assertEquals(List.of(warning, "debug [{} failed: {}, Sending, " + broken + "]"), lines);
    }

    @Test
    void doesNotLogSuccessOrCancellation() {
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        Futures.logFailure(cancelled.thenApply(String::strip), log, "Sending");
        cancelled.cancel(false);
        Futures.logFailure(CompletableFuture.completedFuture("done"), log, "Sending");
        assertEquals(List.of(), lines);
    }

    @Test
    void logsOnlyTheHandlersOwnException() {
        Futures.whenDone(CompletableFuture.failedFuture(broken), log, "Sending", (result, failure) -> {
            lines.add("handled " + failure);
        });
        Futures.whenDone(CompletableFuture.completedFuture("done"), log, "Sending", (result, failure) -> {
            throw broken;
        });
        assertEquals(List.of("handled " + broken, warning), lines);
    }

    @Test
    void wrappedTaskLogsInsteadOfThrowing() {
        Futures.loggingFailure(log, "Sending", () -> {
                    throw broken;
                })
                .run();
        assertEquals(List.of(warning), lines);
    }

    @Test
    void causeRemovesOnlyTheWrappersOfFutures() {
        IOException failure = new IOException(broken);
        assertSame(failure, Futures.cause(new ExecutionException(new CompletionException(failure))));
        assertSame(failure, Futures.cause(failure));
        CompletionException empty = new CompletionException("no cause", null);
        assertSame(empty, Futures.cause(empty));
    }

    private static String await(Future<String> future, Duration timeout) throws IOException {
        return Futures.await(
                future,
                timeout,
                cause -> new IOException("failed", cause),
                () -> new IOException("timed out"),
                interrupt -> new IOException("interrupted", interrupt));
    }

    @Test
    void awaitReturnsTheResultOrTranslatesTheCause() throws IOException {
        assertEquals("done", await(CompletableFuture.completedFuture("done"), FOREVER));
        IOException thrown =
                assertThrows(IOException.class, () -> await(CompletableFuture.failedFuture(broken), FOREVER));
        assertSame(broken, thrown.getCause());
    }

    @Test
    void awaitDistinguishesItsTimeoutFromThatOfTheOperation() {
        CompletableFuture<String> pending = new CompletableFuture<>();
        IOException own = assertThrows(IOException.class, () -> await(pending, Duration.ZERO));
        assertEquals("timed out", own.getMessage());
        assertFalse(pending.isDone());

        pending.completeExceptionally(new TimeoutException());
        IOException other = assertThrows(IOException.class, () -> await(pending, Duration.ZERO));
        assertEquals("failed", other.getMessage());
    }

    @Test
    void interruptIsEitherThrownOrLeftInTheStatus() {
        CompletableFuture<String> pending = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        assertThrows(
                InterruptedException.class, () -> Futures.await(pending, FOREVER, IOException::new, IOException::new));
        assertFalse(Thread.interrupted());

        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> Futures.tryAwait(pending, FOREVER));
        assertFalse(Thread.interrupted());

        Thread.currentThread().interrupt();
        IOException thrown = assertThrows(IOException.class, () -> await(pending, FOREVER));
        assertTrue(Thread.interrupted());
        assertEquals("interrupted", thrown.getMessage());
    }

    @Test
    void tryAwaitReturnsNothingAfterAFailureOrTimeout() throws InterruptedException {
        assertEquals(Optional.of("done"), Futures.tryAwait(CompletableFuture.completedFuture("done"), FOREVER));
        assertEquals(Optional.empty(), Futures.tryAwait(CompletableFuture.failedFuture(broken), FOREVER));
        assertEquals(Optional.empty(), Futures.tryAwait(new CompletableFuture<String>(), Duration.ZERO));
    }
}
