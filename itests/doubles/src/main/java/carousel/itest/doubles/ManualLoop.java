package carousel.itest.doubles;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A loop whose time the test moves. Tasks wait until it does, or calls {@link #run}. Allocates nothing for a timer that runs. */
public class ManualLoop implements EventLoop {
    private final List<ManualTimer> timers = new ArrayList<>();
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final long taskNanos;
    private long nowNanos = 1;
    private long suspendedNanos;

    /** A loop whose tasks take no time. */
    public ManualLoop() {
        this(0);
    }

    /** A loop each of whose tasks takes so long. */
    public ManualLoop(long taskNanos) {
        this.taskNanos = taskNanos;
    }

    /** Runs the tasks that are there, and those they make. */
    public void run() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            nowNanos += taskNanos;
            task.run();
        }
    }

    /** Lets time pass; timers run in order when they are due. */
    public void advanceMillis(long millis) {
        advanceNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** See {@link #advanceMillis}. */
    public void advanceNanos(long nanos) {
        long until = nowNanos + nanos;
        run();
        for (ManualTimer next = next(until); next != null; next = next(until)) {
            fire(next);
        }
        nowNanos = Math.max(nowNanos, until);
    }

    /** Lets time pass until the first timer runs; false, and no time passes, when none is due within this time. */
    public boolean expireNext(long withinNanos) {
        ManualTimer next = next(nowNanos + withinNanos);
        if (next != null) {
            fire(next);
        }
        return next != null;
    }

    /** Lets time pass while the process is not scheduled. */
    public void sleepMillis(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Suspends the host, which moves neither the clock nor the timers. */
    public void suspendMillis(long millis) {
        suspendedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public long suspendedNanos() {
        return suspendedNanos;
    }

    /** How many timers were started and have neither fired nor been cancelled. */
    public int runningTimers() {
        return (int) timers.stream().filter(LoopTimer::isRunning).count();
    }

    private void fire(ManualTimer timer) {
        nowNanos = Math.max(nowNanos, timer.deadlineNanos);
        timer.running = false;
        runTimer(timer.task);
        run();
    }

    /** Runs the task of a timer that is due. */
    void runTimer(Runnable task) {
        task.run();
    }

    private @Nullable ManualTimer next(long untilNanos) {
        ManualTimer next = null;
        for (ManualTimer timer : timers) {
            if (timer.running
                    && timer.deadlineNanos <= untilNanos
                    && (next == null || timer.deadlineNanos < next.deadlineNanos)) {
                next = timer;
            }
        }
        return next;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public LoopTimer newTimer(Runnable task) {
        ManualTimer timer = new ManualTimer(task);
        timers.add(timer);
        return timer;
    }

    private final class ManualTimer implements LoopTimer {
        private final Runnable task;
        private long deadlineNanos;
        private boolean running;

        ManualTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void start(long delayNanos) {
            running = true;
            deadlineNanos = nowNanos + delayNanos;
        }

        @Override
        public void cancel() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
