package carousel.text.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class FuturesTest {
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
}
