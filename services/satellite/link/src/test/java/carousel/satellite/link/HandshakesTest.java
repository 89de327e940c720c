package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class HandshakesTest {
    private static final int TASKS = 32;

    /** The shared executor adds a thread when a task has waited for 5 ms. */
    private static final long TASK_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    @Test
    void leavesHalfOfTheCpusToTheRing() {
        assertEquals(1, Handshakes.maxThreads(1));
        assertEquals(1, Handshakes.maxThreads(3));
        assertEquals(8, Handshakes.maxThreads(16));
    }

    @Test
    void backlogAddsNoThreads() throws InterruptedException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(TASKS);
        for (int i = 0; i < TASKS; i++) {
            Handshakes.executor().execute(() -> {
                threads.add(Thread.currentThread());
                LockSupport.parkNanos(TASK_NANOS);
                done.countDown();
            });
        }
        done.await();
        int allowed = Handshakes.maxThreads(Runtime.getRuntime().availableProcessors());
        assertTrue(threads.size() <= allowed, threads.size() + " threads");
    }
}
