package carousel.blocks.internal.replication;

import carousel.api.os.SuspendClock;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The real threads and clocks. All threads are daemons and exit when they are idle, so nothing has to be closed. */
public final class SystemEnvironment implements Environment {
    public static final Environment INSTANCE = new SystemEnvironment();

    static final int IDLE_SECONDS = 2;

    private final SecureRandom random = new SecureRandom();
    private final ScheduledThreadPoolExecutor timer = ThreadPools.timer("carousel-replication-timer");

    private SystemEnvironment() {
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public Executor newSerialExecutor(String name) {
        return ContextLoaders.withCurrent(ThreadPools.upTo(
                1, ContextLoaders.neutralThreads("carousel-" + name), Duration.ofSeconds(IDLE_SECONDS)));
    }

    @Override
    public boolean hasRealThreads() {
        return true;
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
        return Math.floorDiv(System.nanoTime() + SuspendClock.system().suspendedNanos(), 1_000_000);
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
