package carousel.blocks.internal.replication;

import carousel.text.log.Futures;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The real threads and clocks. All threads are daemons and exit when they are idle, so nothing has to be closed. */
public final class SystemEnvironment implements Environment {
    public static final Environment INSTANCE = new SystemEnvironment();

    static final int IDLE_SECONDS = 2;

    private final SecureRandom random = new SecureRandom();
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, daemonThreads("carousel-replication-timer"));

    private SystemEnvironment() {
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    static ThreadFactory daemonThreads(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public Executor newSerialExecutor(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemonThreads("carousel-" + name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    @Override
    public void schedule(long delayMillis, Runnable task) {
        Futures.ignore(timer.schedule(
                Futures.loggingFailure(LoggerFactory.getLogger(SystemEnvironment.class), "A timer", task),
                delayMillis,
                TimeUnit.MILLISECONDS));
    }

    @Override
    public long monotonicMillis() {
        return Math.floorDiv(System.nanoTime(), 1_000_000);
    }

    @Override
    public long wallClockMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long uniqueNumber() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }
}
