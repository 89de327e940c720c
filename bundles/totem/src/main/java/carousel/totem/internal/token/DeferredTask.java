package carousel.totem.internal.token;

import carousel.totem.internal.RingContext;

/**
 * Runs a task once after the tasks that the event loop has already queued. Unlike a timer without a delay, it does not
 * wait for the loop's next iteration.
 */
final class DeferredTask {
    private final RingContext context;
    private final Runnable queuedTask;
    private boolean isScheduled;

    DeferredTask(RingContext context, Runnable task) {
        this.context = context;
        queuedTask = () -> {
            isScheduled = false;
            context.guard(task);
        };
    }

    /** Queues the task, unless it is already queued. */
    void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            context.loop.execute(queuedTask);
        }
    }

    boolean isScheduled() {
        return isScheduled;
    }
}
