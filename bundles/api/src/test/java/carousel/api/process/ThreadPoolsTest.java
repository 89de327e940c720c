package carousel.api.process;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ThreadPoolsTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean isShort;

    /** During a shortage, asks for a stack that no machine has, so that the JVM itself fails to start the thread. */
    private Thread newThread(Runnable task) {
        attempts.incrementAndGet();
        Thread thread = new Thread(null, task, "test", isShort ? 1L << 60 : 0);
        thread.setDaemon(true);
        return thread;
    }

    private WorkerPool pool(int maxThreads, int maxQueued, Duration idleTime) {
        return new WorkerPool(
                this::newThread, new WorkerPool.Limits(maxThreads, maxThreads, maxQueued, idleTime), retries::add);
    }

    @Test
    void recognisesTheErrorOfAFailedStart() {
        isShort = true;
        Thread thread = newThread(() -> {});
        assertTrue(ThreadStartException.matches(assertThrows(OutOfMemoryError.class, thread::start)));
        assertFalse(ThreadStartException.matches(new OutOfMemoryError("Java heap space")));
    }

    @Test
    void tasksRunOnceAndInOrderAfterAShortage() throws Exception {
        WorkerPool pool = pool(1, UNLIMITED, LONG);
        List<Integer> ran = new ArrayList<>();
        isShort = true;
        IntStream.range(0, 100).forEach(number -> pool.execute(() -> ran.add(number)));
        pool.shutdown();
        assertEquals(1, attempts.get());
        retries.remove().run();
        assertFalse(pool.isTerminated());

        isShort = false;
        retries.remove().run();
        assertTrue(pool.awaitTermination(1, MINUTES));
        assertEquals(IntStream.range(0, 100).boxed().toList(), ran);
        assertTrue(retries.isEmpty());
    }

    @Test
    void aBusyThreadTakesOverTasksDuringAShortage() throws Exception {
        WorkerPool pool = pool(UNLIMITED, UNLIMITED, LONG);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        Future<Boolean> first = pool.submit(gate::join);
        isShort = true;
        Future<String> second = pool.submit(() -> "ran");
        gate.complete(true);
        assertTrue(first.get());
        assertEquals("ran", second.get());
        pool.shutdown();
    }

    @Test
    void aTaskThatThrowsDoesNotCostItsThread() throws Exception {
        WorkerPool pool = pool(1, UNLIMITED, LONG);
        Thread worker = pool.submit(Thread::currentThread).get();
        CompletableFuture<Throwable> reported = new CompletableFuture<>();
        worker.setUncaughtExceptionHandler((thread, failure) -> reported.complete(failure));
        pool.execute(() -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("expected");
        });
        assertEquals("expected", reported.get().getMessage());
        assertFalse(pool.submit(Thread::interrupted).get());
        assertSame(worker, pool.submit(Thread::currentThread).get());
        pool.shutdown();
    }

    @Test
    void aReservedThreadExitsOnlyAfterItsRelease() throws Exception {
        WorkerPool pool = pool(4, UNLIMITED, Duration.ZERO);
        pool.reserve();
        isShort = true;
        Thread worker = pool.submit(Thread::currentThread).get();
        assertSame(worker, pool.submit(Thread::currentThread).get());
        pool.release();
        worker.join();
    }

    @Test
    void rejectsTasksBeyondTheQueueLimitAndInterruptsAtShutdown() throws Exception {
        WorkerPool pool = pool(2, 1, LONG);
        CountDownLatch running = new CountDownLatch(2);
        Runnable blocking = () -> {
            running.countDown();
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
        };
        IntStream.range(0, 3).forEach(_ -> pool.execute(blocking));
        assertThrows(RejectedExecutionException.class, () -> pool.execute(blocking));
        running.await();
        assertEquals(1, pool.shutdownNow().size());
        assertTrue(pool.awaitTermination(1, MINUTES));
        assertThrows(RejectedExecutionException.class, () -> pool.execute(blocking));
    }

    @Test
    void theSharedExecutorAddsThreadsWhenTasksBlock() throws Exception {
        CountDownLatch running =
                new CountDownLatch(Math.min(200, Runtime.getRuntime().availableProcessors() + 3));
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        for (long i = running.getCount(); i > 0; i--) {
            ThreadPools.shared().execute(() -> {
                running.countDown();
                gate.join();
            });
        }
        running.await();
        gate.complete(true);
    }

    @Test
    void everyTaskRunsOnceWhileShortagesComeAndGo() throws Exception {
        ExecutorService pool =
                new WorkerPool(this::newThread, new WorkerPool.Limits(2, 8, UNLIMITED, Duration.ZERO), retries::add);
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < 2000; i++) {
            isShort = i % 200 < 100;
            pool.execute(ran::incrementAndGet);
            if (i % 50 == 0 && !retries.isEmpty()) {
                retries.remove().run();
            }
        }
        isShort = false;
        pool.shutdown();
        while (!pool.awaitTermination(10, MILLISECONDS)) {
            if (!retries.isEmpty()) {
                retries.remove().run();
            }
        }
        assertEquals(2000, ran.get());
    }

    @Test
    void aTimerKeepsItsTasksDuringAShortage() throws Exception {
        TimerPool timer = new TimerPool(this::newThread, retries::add);
        isShort = true;
        Future<String> scheduled = timer.schedule(() -> "ran", 1, MILLISECONDS);
        retries.remove().run();
        assertFalse(scheduled.isDone());
        isShort = false;
        retries.remove().run();
        assertEquals("ran", scheduled.get());
        timer.shutdown();
    }

    @Test
    void noTaskIsLostWhileIdleThreadsExit() throws Exception {
        ScheduledThreadPoolExecutor timer = ThreadPools.timer("test");
        timer.setKeepAliveTime(1, NANOSECONDS);
        timer.allowCoreThreadTimeOut(true);
        for (ExecutorService executor : List.of(timer, ThreadPools.upTo(2, "test", Duration.ZERO))) {
            for (int i = 0; i < 500; i++) {
                assertEquals("ran", executor.submit(() -> "ran").get());
            }
            executor.shutdown();
        }
    }
}
