package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.concurrent.FencedLock;
import carousel.common.log.Futures;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the blocking releases with real threads. A release that waits for itself would take an hour. */
class BlockingHandOverTest {
    private static final int EXIT_STATUS = 7;

    private final ExecutorService ring = Executors.newSingleThreadExecutor();
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final SimulatedGroup group = new SimulatedGroup(1, 2);
    private final Coordinator rival = Coordinator.builder(group.cpg(1))
            .inMemory()
            .voters(1)
            .revocationTimeout(Duration.ZERO)
            .open();
    private final Coordinator member = Coordinator.builder(group.cpg(2))
            .inMemory()
            .executor(executor)
            .revocationTimeout(Duration.ofHours(1))
            .open();
    private final List<String> events = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws InterruptedException {
        group.runOn(ring);
        member.awaitAvailable(Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        member.close();
        rival.close();
        group.runOn(task -> {});
        executor.shutdown();
        ring.shutdown();
    }

    /** Joins an election, and returns the handle when {@code elected} has begun. */
    private LockHandle lead(String name, Consumer<LockHandle> onElected, Consumer<LockHandle> onRevoked) {
        CompletableFuture<LockHandle> first = new CompletableFuture<>();
        member.leaderElection(name).join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                if (first.complete(leadership)) {
                    onElected.accept(leadership);
                }
            }

            @Override
            public void revoked(LockHandle leadership) {
                if (leadership.equals(first.join())) {
                    onRevoked.accept(leadership);
                    events.add(name + " revoked");
                }
            }
        });
        return first.join();
    }

    private CompletableFuture<Void> succeed(String name) {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        rival.leaderElection(name).join(leadership -> {
            events.add(name + " succeeded");
            elected.complete(null);
        });
        return elected;
    }

    @Test
    void closeWaitsForCallbacksThatWriteAlsoOnAnInterruptedThread() throws InterruptedException {
        DistributedMap<String> map = member.map("map", Codec.STRING);
        lead("a", leadership -> {}, leadership -> map.put("revoked", "yes"));
        Futures.ignore(member.lock("b").acquire().lost().thenRun(() -> map.put("lost", "yes")));
        Thread.currentThread().interrupt();
        member.close();
        assertTrue(Thread.interrupted());
        assertEquals(List.of("a revoked"), events);
        assertEquals(2, rival.map("map", Codec.STRING).size());
        assertEquals(CoordinatorStatus.State.CLOSED, member.status().state());
    }

    @Test
    void interruptedCloseOfHandleStillReleases() throws InterruptedException {
        LockHandle held = member.lock("a").acquire();
        Thread.currentThread().interrupt();
        held.close();
        assertTrue(Thread.interrupted());
        assertTrue(rival.lock("a").acquire().isHeld());
    }

    @Test
    void listenerMayCloseItsHandle() {
        CompletableFuture<Void> isRivalQueued = new CompletableFuture<>();
        lead(
                "a",
                leadership -> {
                    isRivalQueued.join(); // Otherwise this candidate could queue up again before the rival.
                    leadership.close();
                },
                LockHandle::close);
        CompletableFuture<Void> succeeded = succeed("a");
        while (rival.administration().locks().stream().noneMatch(lock -> lock.waiting() > 0)) {
            rival.counter("commits").incrementAndGet(); // The request is sent by another thread, and may come later.
        }
        isRivalQueued.complete(null);
        succeeded.join();
        assertEquals(List.of("a revoked", "a succeeded"), events);
    }

    @Test
    void taskOnTheOnlyThreadOfTheExecutorMayCloseHandleAndCoordinator() throws Exception {
        LockHandle first = lead("a", leadership -> {}, leadership -> {});
        lead("b", leadership -> {}, leadership -> {});
        executor.submit(() -> {
                    first.close();
                    assertEquals(List.of("a revoked"), events);
                    member.close();
                    assertEquals(List.of("a revoked", "b revoked"), events);
                })
                .get();
    }

    @Test
    void electedMayCloseTheCoordinator() {
        CompletableFuture<List<String>> closed = new CompletableFuture<>();
        lead("a", leadership -> {}, leadership -> {});
        lead(
                "b",
                leadership -> {
                    member.close();
                    closed.complete(List.copyOf(events));
                },
                leadership -> {});
        assertEquals(List.of("a revoked"), closed.join());
        succeed("b").join();
    }

    @Test
    void callbackOfLostMayCloseTheCoordinator() throws InterruptedException {
        LockHandle held = member.lock("a").acquire();
        Futures.ignore(held.lost().whenComplete((lost, released) -> member.close()));
        held.close();
        assertTrue(rival.lock("a").acquire().isHeld());
    }

    @Test
    void closeFromRevokedDoesNotShortenTheCloseThatCausedIt() {
        lead("a", leadership -> {}, leadership -> {
            member.close();
            member.counter("stops").incrementAndGet();
        });
        member.close();
        assertEquals(1, rival.counter("stops").get());
    }

    @Test
    void callbackMayWaitForWorkerThatClosesTheHandle() throws InterruptedException {
        LockHandle held = member.lock("a").acquire();
        CompletableFuture<Void> stopped = held.lost()
                .thenRun(() -> CompletableFuture.runAsync(held::close, task -> new Thread(task).start())
                        .join());
        member.close();
        assertTrue(stopped.isDone());
    }

    /** Works on another thread from before the close until well after its beginning, and checks for an overlap. */
    private void assertCloseWaitsFor(Callable<LockHandle> acquire, Consumer<LockHandle> release) throws Exception {
        CompletableFuture<Void> began = new CompletableFuture<>();
        FutureTask<Void> worker = new FutureTask<>(() -> {
            LockHandle held = acquire.call();
            try {
                assertTrue(held.isHeld());
                began.complete(null);
                held.lost().join();
                assertEquals(Optional.empty(), rival.lock("a").tryAcquire(Duration.ofMillis(300)));
                assertTrue(member.transaction().ifHeld(held).commit());
            } finally {
                release.accept(held);
            }
            return null;
        });
        new Thread(worker).start();
        began.join();
        member.close();
        worker.get();
        assertTrue(rival.lock("a").acquire().isHeld());
    }

    @Test
    void closeWaitsForTheHandleOfAnotherThread() throws Exception {
        assertCloseWaitsFor(member.lock("a")::acquire, LockHandle::close);
    }

    @Test
    void closeWaitsForAHandleThatItsCallerHasPassedOn() throws Exception {
        LockHandle held = member.lock("a").acquireAsync().join();
        assertCloseWaitsFor(() -> held, LockHandle::close);
    }

    @Test
    void closeWaitsForAReentrantLockWhichIsNotLostMeanwhile() throws Exception {
        FencedLock lock = member.lock("a").asLock();
        assertCloseWaitsFor(
                () -> {
                    assertTrue(lock.tryLock());
                    return lock.handle();
                },
                held -> {
                    assertTrue(lock.isHeldByCurrentThread() && lock.tryLock());
                    lock.unlock();
                    lock.unlock();
                });
    }

    @Test
    void closeDoesNotWaitForHoldersThatCannotBeWorking() throws Exception {
        lead("idle leader", leadership -> {}, leadership -> {});
        assertTrue(member.lock("own").acquireAsync().join().isHeld());
        Thread ended = new Thread(member.lock("ended").asLock()::lock);
        ended.start();
        ended.join();
        CompletableFuture<LockHandle> first = new CompletableFuture<>();
        FutureTask<LockHandle> successor = new FutureTask<>(() -> {
            first.complete(member.lock("a").acquire());
            return rival.lock("a").acquire();
        });
        new Thread(successor).start();
        first.join();

        member.close();
        assertTrue(successor.get().isHeld());
    }

    @Test
    void closeWorksAfterTheExecutorWasShutDown() {
        lead("a", leadership -> {}, leadership -> {});
        executor.shutdown();
        member.close();
        assertEquals(List.of("a revoked"), events);
    }

    @Test
    void concurrentCallsOfCloseAllWait() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        lead("a", leadership -> {}, leadership -> {
            entered.complete(null);
            gate.join();
        });
        FutureTask<Void> first = new FutureTask<>(member::close, null);
        FutureTask<Void> second = new FutureTask<>(member::close, null);
        new Thread(first).start();
        entered.join();
        Thread secondThread = new Thread(second);
        secondThread.start();
        while (secondThread.isAlive() && secondThread.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }
        secondThread.interrupt();
        assertEquals(Optional.of(2), rival.leaderElection("a").leader().map(LockHolder::nodeId));
        assertFalse(first.isDone() || second.isDone());
        gate.complete(null);
        first.get();
        second.get();
    }

    @Test
    void candidateLosesItsTermToAnOperatorAndQueuesUpAgain(@TempDir Path directory) throws Exception {
        BlockingQueue<LockHandle> terms = new LinkedBlockingQueue<>();
        member.leaderElection("a").join(terms::add);
        LockHandle first = terms.take();
        assertTrue(rival.administration().forceRelease("a", first.fencingToken()));
        first.lost().join();
        LockHandle second = terms.take();
        rival.administration().backup(directory.resolve("backup"));
        rival.administration().restore(directory.resolve("backup"));
        second.lost().join();
        assertFalse(first.isHeld() || second.isHeld());
        assertTrue(terms.take().fencingToken() > second.fencingToken());
    }

    @Test
    void shutdownHookDoesNotWaitForTheListenerThatHasCalledExit() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BlockingHandOverTest.class.getName())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertEquals(EXIT_STATUS, process.waitFor());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs an application that exits when it loses the leadership. */
    public static void main(String[] arguments) throws InterruptedException {
        BlockingHandOverTest test = new BlockingHandOverTest();
        test.start();
        Runtime.getRuntime().addShutdownHook(new Thread(test.member::close));
        Futures.ignore(test.lead("a", leadership -> {}, leadership -> System.exit(EXIT_STATUS))
                .releaseAsync());
    }
}
