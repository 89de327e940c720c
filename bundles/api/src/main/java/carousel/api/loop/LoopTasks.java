package carousel.api.loop;

import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits tasks to an event loop that may have terminated. */
final class LoopTasks {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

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
