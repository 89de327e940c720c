package carousel.api.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.service.ServiceContext;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoopCallsTest {
    private final Queue<Runnable> loopTasks = new ArrayDeque<>();
    private final Queue<Runnable> resultTasks = new ArrayDeque<>();
    private final LoopCalls calls = new LoopCalls(resultTasks::add, "The service is not running");
    private final RuntimeException bug = new IllegalStateException("broken");

    @BeforeEach
    void attach() {
        EventLoop loop = fake(EventLoop.class, (proxy, method, arguments) -> loopTasks.add((Runnable) arguments[0]));
        calls.attach(fake(ServiceContext.class, (proxy, method, arguments) -> loop));
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void failsTheFutureOffTheLoopIfTheCallThrows() {
        CompletableFuture<String> future = calls.call((node, result) -> {
            throw bug;
        });
        assertSame(bug, assertThrows(IllegalStateException.class, loopTasks.remove()::run));
        assertFalse(future.isDone());
        resultTasks.forEach(Runnable::run);
        Throwable cause = assertThrows(CompletionException.class, () -> future.getNow("pending"))
                .getCause();
        assertEquals(
                CorosyncStatus.LIBRARY,
                assertInstanceOf(CorosyncException.class, cause).status());
    }

    @Test
    void keepsAResultThatWasSetBeforeTheCallThrew() {
        CompletableFuture<String> future = calls.call((node, result) -> {
            calls.complete(result, "done");
            throw bug;
        });
        assertThrows(IllegalStateException.class, loopTasks.remove()::run);
        resultTasks.forEach(Runnable::run);
        assertEquals("done", future.getNow("pending"));
    }
}
