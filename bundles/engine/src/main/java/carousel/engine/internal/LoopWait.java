package carousel.engine.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;

/** Waits for tasks on the event loop, without deadlocking if the caller is on the event loop itself. */
final class LoopWait {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private LoopWait() {}

    /**
     * Waits for a task that was submitted to the event loop. If the loop has stopped or hangs, logs the text {@code
     * otherwise} and the reason.
     */
    static void await(EventLoop loop, CountDownLatch done, String otherwise) {
        if (loop.inEventLoop()) {
            return;
        }
        try {
            if (!loop.await(done)) {
                LOG.warn("{}: the event loop has terminated or is blocked", otherwise);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a startup step on the loop and waits for it. A failure of the task is thrown to the caller. */
    static void run(EventLoop loop, Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        CompletableFuture<Void> result = CompletableFuture.runAsync(task, loop);
        Futures.whenDone(result, LOG, "Completing a startup step", (nothing, failure) -> done.countDown());
        try {
            if (!loop.await(done)) {
                throw new IllegalStateException("The event loop has terminated or is blocked");
            }
            result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting the node", e);
        } catch (ExecutionException e) {
            Throwable cause = Futures.cause(e);
            throw new IllegalStateException(String.valueOf(cause.getMessage()), cause);
        }
    }
}
