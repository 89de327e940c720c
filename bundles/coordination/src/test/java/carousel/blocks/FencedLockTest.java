package carousel.blocks;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.concurrent.FencedLock;
import carousel.blocks.concurrent.LockLostException;
import carousel.itest.doubles.SimulatedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the reentrant view against the contract of {@link java.util.concurrent.locks.Lock}, with real threads. */
@SuppressWarnings("LockNotBeforeTry") // The tests check each call, and closing the members releases what is left.
class FencedLockTest {
    private final ExecutorService ring = Executors.newSingleThreadExecutor();
    private final SimulatedGroup group = new SimulatedGroup(1, 2);
    private final Coordinator voter =
            Coordinator.builder(group.cpg(1)).inMemory().voters(1).open();
    private final Coordinator member =
            Coordinator.builder(group.cpg(2)).inMemory().open();
    private final FencedLock lock = member.lock("a").asLock();
    private final FencedLock rival = voter.lock("a").asLock();
    private int count;

    /** A task on its own thread. */
    private record Worker<T>(Thread thread, FutureTask<T> result) {
        static <T> Worker<T> start(Callable<T> task) {
            FutureTask<T> result = new FutureTask<>(task);
            Thread thread = new Thread(result);
            thread.start();
            return new Worker<>(thread, result);
        }
    }

    @BeforeEach
    void start() throws InterruptedException {
        group.runOn(ring);
        member.awaitAvailable(Duration.ofMinutes(1));
        voter.awaitAvailable(Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        member.close();
        voter.close();
        group.runOn(task -> {});
        ring.shutdown();
    }

    private void awaitWaiters(int waiters) {
        while (voter.administration().locks().get(0).waiting() != waiters) {
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
    }

    @Test
    void isReentrantAcrossViewsAndBelongsToItsThread() throws Exception {
        FencedLock same = member.lock("a").asLock();
        assertEquals(lock, same);
        assertNotEquals(lock, rival);
        lock.lock();
        long token = lock.fencingToken();
        same.lockInterruptibly();
        assertTrue(same.tryLock() && same.tryLock(-1, DAYS));
        assertEquals(token, same.fencingToken());
        assertTrue(member.transaction().ifHeld(lock.handle()).commit());
        Worker.start(() -> {
                    assertFalse(lock.tryLock() || lock.tryLock(1, MILLISECONDS) || lock.isHeldByCurrentThread());
                    assertThrowsExactly(IllegalMonitorStateException.class, lock::fencingToken);
                    return assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock);
                })
                .result()
                .get();
        for (int holds = 4; holds > 0; holds--) {
            assertEquals(holds, lock.getHoldCount());
            assertFalse(rival.tryLock());
            lock.unlock();
        }
        assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock);
        assertTrue(rival.tryLock(1, NANOSECONDS));
        assertTrue(rival.fencingToken() > token);
        assertThrows(UnsupportedOperationException.class, lock::newCondition);
    }

    @Test
    void interruptOnEntryThrowsOnlyFromTheInterruptibleMethods() {
        for (int holds = 0; holds < 2; holds++) {
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, lock::lockInterruptibly);
            assertFalse(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, () -> lock.tryLock(0, DAYS));
            assertEquals(holds, lock.getHoldCount());
            Thread.currentThread().interrupt();
            assertTrue(lock.tryLock());
            assertTrue(Thread.interrupted());
        }
        Thread.currentThread().interrupt();
        lock.unlock();
        lock.unlock();
        rival.lock();
        assertTrue(Thread.interrupted());
    }

    @Test
    void interruptWithdrawsAWaitingRequestExceptThatOfLock() throws Exception {
        rival.lock();
        Worker<Boolean> uninterruptible = Worker.start(() -> {
            lock.lock();
            return Thread.interrupted();
        });
        Worker<Boolean> timed = Worker.start(() -> lock.tryLock(Long.MAX_VALUE, DAYS));
        Worker<Boolean> interruptible = Worker.start(() -> {
            lock.lockInterruptibly();
            return true;
        });
        awaitWaiters(3);
        uninterruptible.thread().interrupt();
        for (Worker<Boolean> worker : List.of(timed, interruptible)) {
            worker.thread().interrupt();
            assertInstanceOf(
                    InterruptedException.class,
                    assertThrows(ExecutionException.class, worker.result()::get).getCause());
        }
        awaitWaiters(1);
        assertFalse(uninterruptible.result().isDone());
        rival.unlock();
        assertTrue(uninterruptible.result().get());
    }

    @Test
    void excludesThreadsAndPublishesTheirWrites() throws Exception {
        List<Worker<Boolean>> workers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            workers.add(Worker.start(() -> {
                for (int turn = 0; turn < 50; turn++) {
                    lock.lock();
                    int before = count;
                    member.counter("delay").get();
                    count = before + 1;
                    lock.unlock();
                }
                return true;
            }));
        }
        for (Worker<Boolean> worker : workers) {
            worker.result().get();
        }
        assertEquals(200, count);
    }

    @Test
    void lossIsThrownOnceWhileNestedHoldsUnwind() {
        holdTwiceAndLose();
        assertThrows(LockLostException.class, lock::unlock);
        lock.unlock();
        assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock);
        assertLocksAgain();
    }

    @Test
    void threadThatUnlocksOnlyIfHeldCanLockAgain() {
        holdTwiceAndLose();
        assertFalse(lock.isHeldByCurrentThread());
        assertEquals(0, lock.getHoldCount());
        assertLocksAgain();
    }

    @Test
    void threadThatCatchesTheLossCanRetryWithoutUnlocking() {
        holdTwiceAndLose();
        assertThrows(LockLostException.class, lock::lock);
        assertLocksAgain();
    }

    @Test
    void threadThatStopsAtTheLossAndAlwaysUnlocksCanLockAgain() {
        holdTwiceAndLose();
        assertFalse(lock.isHeldByCurrentThread());
        assertThrows(LockLostException.class, lock::unlock);
        assertLocksAgain();
    }

    private void holdTwiceAndLose() {
        lock.lock();
        lock.lock();
        var lost = lock.handle().lost();
        assertTrue(voter.administration().forceRelease("a", lock.fencingToken()));
        lost.join();
    }

    private void assertLocksAgain() {
        lock.lock();
        assertEquals(1, lock.getHoldCount());
        assertFalse(rival.tryLock());
        lock.unlock();
        assertTrue(rival.tryLock());
        rival.unlock();
    }

    @Test
    void attemptsAreFalseWithoutAMajorityAndFailAfterClose() throws InterruptedException {
        group.partition(Set.of(2));
        while (member.isAvailable()) {
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
        assertFalse(lock.tryLock() || lock.tryLock(0, DAYS) || lock.tryLock(1, MILLISECONDS));
        member.close();
        assertThrows(NotAppliedException.class, lock::tryLock);
        assertThrows(NotAppliedException.class, lock::lock);
    }
}
