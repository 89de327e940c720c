package carousel.itest.support;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An event loop with its own thread and the real clock, for code that uses real sockets. */
final class ExecutorEventLoop implements EventLoop, AutoCloseable {
    private volatile @Nullable Thread thread;
    private final ScheduledExecutorService executor = new ScheduledThreadPoolExecutor(1, task -> {
        Thread created = new Thread(task, "loop");
        thread = created;
        return created;
    });

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public boolean inEventLoop() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public LoopTimer newTimer(Runnable task) {
        return new ExecutorTimer(task);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    private final class ExecutorTimer implements LoopTimer {
        private final Runnable task;
        private @Nullable Future<?> started;

        ExecutorTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void start(long delayNanos) {
            cancel();
            started = executor.schedule(this::fire, delayNanos, TimeUnit.NANOSECONDS);
        }

        private void fire() {
            started = null;
            task.run();
        }

        @Override
        public void cancel() {
            Future<?> running = started;
            started = null;
            if (running != null) {
                running.cancel(false);
            }
        }

        @Override
        public boolean isRunning() {
            return started != null;
        }
    }
}
