package carousel.api.loop;

import carousel.api.internal.SubsystemLog;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/** Submits tasks to an event loop that may have terminated. */
final class LoopTasks {
    private static final Logger LOG = SubsystemLog.of("MAIN");

    private LoopTasks() {}

    static boolean tryExecute(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("A task was not run because the event loop has terminated", e);
            return false;
        }
    }
}
