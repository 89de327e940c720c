package carousel.itest.doubles;

import java.util.concurrent.RejectedExecutionException;

/**
 * A loop on the calling thread: a task runs immediately, or after the one that submitted it. A task from a thread of the
 * code under test waits until the loop is idle.
 */
public final class DirectLoop extends ManualLoop {
    private boolean running;
    private boolean closed;

    @Override
    public synchronized boolean inEventLoop() {
        return running;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (closed) {
            throw new RejectedExecutionException("the loop is closed");
        }
        super.execute(task);
        run();
    }

    @Override
    public synchronized void run() {
        if (running) {
            return;
        }
        running = true;
        try {
            super.run();
        } finally {
            running = false;
        }
    }

    @Override
    public synchronized void advanceNanos(long nanos) {
        super.advanceNanos(nanos);
    }

    @Override
    void runTimer(Runnable task) {
        execute(task);
    }

    /** Takes no more tasks. */
    public synchronized void close() {
        closed = true;
    }
}
