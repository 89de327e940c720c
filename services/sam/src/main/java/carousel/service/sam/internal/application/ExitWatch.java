package carousel.service.sam.internal.application;

import carousel.common.log.Futures;
import carousel.service.sam.internal.host.ReapedProcess;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task on the supervisor's event loop when a process exits. Use only on that loop. */
final class ExitWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Process process;
    private final Runnable task;
    private final CompletableFuture<Process> exit;
    private boolean isOver;

    ExitWatch(Process process, SupervisorContext context, Runnable task) {
        this.process = process;
        this.task = task;
        exit = process.onExit();
        // The future fails if the JDK cannot start a thread for it.
        Futures.whenDone(
                exit, LOG, "Watching process " + process.pid(), (exited, failure) -> context.onLoop(this::poll));
    }

    /** Runs the task if it is due. Call it periodically, because a task limit can also lose the JDK's report. */
    void poll() {
        if (!isOver && !process.isAlive()) {
            isOver = true;
            task.run();
        }
    }

    /**
     * Stops watching. The JDK keeps the future and its result for as long as the process runs. The result must
     * therefore not refer to this bundle's classes, as the stack trace of a cancellation would.
     */
    void close() {
        isOver = true;
        exit.complete(process instanceof ReapedProcess reaped ? reaped.reaper() : process);
    }
}
