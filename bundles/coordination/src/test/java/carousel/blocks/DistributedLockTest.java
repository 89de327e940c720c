package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests locks, and the elections that are built on them. */
class DistributedLockTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    private DistributedLock lock(int node) {
        return cluster.node(node).lock("invoices");
    }

    @Test
    void grantsInOrderAndKeepsNamesApart() {
        LockHandle first = cluster.await(lock(2).acquireAsync());
        CompletableFuture<LockHandle> second = lock(3).acquireAsync();
        cluster.settle();
        CompletableFuture<LockHandle> third = lock(2).acquireAsync();
        assertEquals(Optional.empty(), cluster.await(lock(2).tryAcquireAsync()));
        assertTrue(
                cluster.await(cluster.node(1).lock("other").tryAcquireAsync()).isPresent());
        assertFalse(second.isDone());
        cluster.await(first.releaseAsync());
        assertFalse(first.isHeld());
        assertTrue(first.lost().isCancelled());
        assertFalse(third.isDone());
        cluster.await(cluster.await(second).releaseAsync());
        assertTrue(first.fencingToken() < second.join().fencingToken());
        assertTrue(second.join().fencingToken() < cluster.await(third).fencingToken());
    }

    @Test
    void expiredAndCancelledRequestsLeaveTheQueue() {
        LockHandle held = cluster.await(lock(1).acquireAsync());
        CompletableFuture<Optional<LockHandle>> expiring = lock(2).tryAcquireAsync(Duration.ofMinutes(1));
        CompletableFuture<LockHandle> cancelled = lock(3).acquireAsync();
        cluster.settle();
        assertFalse(expiring.isDone());
        cancelled.cancel(false);
        cluster.group.advance(Duration.ofMinutes(1).toMillis());
        assertEquals(Optional.empty(), cluster.await(expiring));
        cluster.await(held.releaseAsync());
        assertTrue(cluster.await(lock(1).tryAcquireAsync()).isPresent());
        assertEquals(0, cluster.node(2).status().waitingLockRequests());
        assertEquals(0, cluster.node(3).status().acquiredLocks());
    }

    /** Delays all commits by more than the timeout, and returns the outcome. */
    private Optional<LockHandle> tryDuringInterruption(int node) {
        cluster.group.cutLinks(List.of(Set.of(1), Set.of(2), Set.of(3), Set.of(4)));
        CompletableFuture<Optional<LockHandle>> request = lock(node).tryAcquireAsync(Duration.ofMillis(1));
        cluster.group.advance(100);
        cluster.group.cutLinks(List.of());
        return cluster.await(request);
    }

    @Test
    void timeoutShorterThanACommitGetsAFreeLockButDoesNotWaitForATakenOne() {
        LockHandle held = tryDuringInterruption(2).orElseThrow();
        assertEquals(Optional.empty(), tryDuringInterruption(3));
        cluster.settle();
        assertTrue(held.isHeld());
        assertEquals(0, cluster.node(3).status().waitingLockRequests());
    }

    @Test
    void attemptsEndSoonAfterTheMemberBecomesUnavailableAndLeaveNoTicket() {
        cluster.group.cutLinks(List.of(Set.of(1, 2, 4), Set.of(3)));
        CompletableFuture<Optional<LockHandle>> sent = lock(3).tryAcquireAsync();
        CompletableFuture<Optional<LockHandle>> timed = lock(3).tryAcquireAsync(Duration.ofMillis(1));
        while (cluster.node(3).isAvailable()) {
            cluster.group.advance(100);
        }
        CompletableFuture<Optional<LockHandle>> later = lock(3).tryAcquireAsync();
        cluster.group.advance(1000);
        assertTrue(sent.isDone() && timed.isDone() && later.isDone());
        cluster.failure(NotAppliedException.class, sent);
        cluster.failure(NotAppliedException.class, later);
        assertEquals(Optional.empty(), timed.join());
        cluster.group.cutLinks(List.of());
        cluster.settle();
        assertTrue(cluster.await(lock(1).tryAcquireAsync()).isPresent());
        assertEquals(0, cluster.node(3).status().waitingLockRequests());
    }

    @Test
    void isolatedHolderLosesTheLockAndItsWaitersQueueAgain() {
        LockHandle held = cluster.await(lock(3).acquireAsync());
        CompletableFuture<LockHandle> isolated = lock(3).acquireAsync();
        CompletableFuture<LockHandle> next = lock(1).acquireAsync();
        LockHandle unaffected = cluster.await(cluster.node(2).lock("other").acquireAsync());
        cluster.isolateNodeThree();
        cluster.await(held.lost());
        assertFalse(held.isHeld());
        assertTrue(cluster.await(next).fencingToken() > held.fencingToken());
        cluster.failure(NotAppliedException.class, lock(3).tryAcquireAsync());
        cluster.heal();
        assertFalse(isolated.isDone());
        cluster.await(next.join().releaseAsync());
        assertTrue(cluster.await(isolated).isHeld());
        assertTrue(unaffected.isHeld());
        assertEquals(1, cluster.node(3).status().lostLocks());
    }

    @Test
    void lockThatWasLostWithoutAnyMajorityIsFreedAfterwards() {
        LockHandle held = cluster.await(lock(3).acquireAsync());
        cluster.group.change(List.of(Set.of(1), Set.of(2), Set.of(3), Set.of(4)));
        cluster.await(held.lost());
        cluster.heal();
        assertFalse(held.isHeld());
        assertTrue(cluster.await(lock(1).tryAcquireAsync()).isPresent());
    }

    @Test
    void closeEndsHandlesAndRequests() {
        LockHandle held = cluster.await(lock(1).acquireAsync());
        CompletableFuture<LockHandle> waiting = lock(1).acquireAsync();
        cluster.settle();
        Futures.ignore(cluster.node(1).leave());
        assertFalse(held.isHeld());
        cluster.await(held.lost());
        assertEquals(
                CorosyncStatus.BAD_HANDLE,
                cluster.failure(NotAppliedException.class, waiting).status());
        cluster.failure(NotAppliedException.class, lock(1).acquireAsync());
        cluster.await(held.releaseAsync());
        assertTrue(cluster.await(lock(2).tryAcquireAsync()).isPresent());
    }

    @Test
    void closeEndsRequestsWhileTheDiskIsStalled() {
        SimulatedThreads.SimulatedProcess process = cluster.group.threads().newProcess(256 << 20);
        Coordinator member = Coordinator.builder(cluster.group.cpg(4))
                .open(new SimulatedDisk().newStore(), process, SimulatedCallbacks.of(cluster.group));
        cluster.await(lock(1).acquireAsync());
        CompletableFuture<LockHandle> waiting = member.lock("invoices").acquireAsync();
        cluster.settle();
        process.block("disk");
        CompletableFuture<Void> closed = member.leave();
        assertEquals(
                CorosyncStatus.BAD_HANDLE,
                cluster.failure(NotAppliedException.class, waiting).status());
        assertFalse(closed.isDone());
    }

    @Test
    void operationTimeoutMayBeEndless() {
        Coordinator member =
                cluster.open(4, builder -> builder.operationTimeout(ChronoUnit.FOREVER.getDuration()), null);
        assertTrue(cluster.await(member.lock("invoices").tryAcquireAsync()).isPresent());
    }

    @Test
    void rejectsRequestsBeyondTheLimit() {
        for (int i = 0; i < Limits.MAX_LOCK_REQUESTS; i++) {
            Futures.ignore(lock(1).acquireAsync());
        }
        Throwable failure =
                lock(1).acquireAsync().handle((held, cause) -> cause).join();
        assertEquals("MAX_LOCK_REQUESTS", ((LimitExceededException) failure).limit());
    }

    @Test
    @Tag("long")
    void rejectsRequestsBeyondTheLimitOfTheGroupButKeepsCandidates() {
        LockHandle held = cluster.await(cluster.node(1).lock("held").acquireAsync());
        for (int first = 1; first < Limits.MAX_GROUP_LOCK_REQUESTS; first += Limits.MAX_LOCK_REQUESTS) {
            Coordinator member = cluster.open(4, builder -> builder, null);
            cluster.settle();
            int end = Math.min(first + Limits.MAX_LOCK_REQUESTS, Limits.MAX_GROUP_LOCK_REQUESTS);
            for (int number = first; number < end; number++) {
                Futures.ignore(member.lock("lock" + number).acquireAsync());
            }
            cluster.settle();
        }

        for (CompletableFuture<?> request : List.of(lock(2).acquireAsync(), lock(2).tryAcquireAsync())) {
            assertEquals(
                    "MAX_GROUP_LOCK_REQUESTS",
                    cluster.failure(LimitExceededException.class, request).limit());
        }
        assertEquals(0, cluster.node(2).status().waitingLockRequests());
        Candidacy candidacy = join(2, new ArrayList<>(), false);
        assertFalse(candidacy.isLeader());

        cluster.await(held.releaseAsync());
        assertTrue(candidacy.isLeader());
    }

    @Test
    void leadershipPassesOnAfterPartitionFailureAndStepDown() {
        List<String> events = new ArrayList<>();
        Candidacy three = join(3, events, false);
        Candidacy two = join(2, events, true);
        Candidacy one = join(1, events, false);
        assertTrue(three.isLeader());
        long firstToken = three.leadership().orElseThrow().fencingToken();
        cluster.isolateNodeThree();
        assertTrue(one.leadership().orElseThrow().fencingToken() > firstToken);
        assertFalse(three.isLeader() || two.isLeader());
        two.close();
        cluster.heal();
        cluster.await(one.leadership().orElseThrow().releaseAsync());
        assertTrue(three.isLeader());
        three.close();
        cluster.settle();
        assertTrue(one.isLeader());
        assertEquals(List.of("1+", "1-", "1+"), eventsOf("1", events));
        assertEquals(List.of("2+", "2-"), eventsOf("2", events));
        assertEquals(List.of("3+", "3-", "3+", "3-"), eventsOf("3", events));
        assertEquals(1, cluster.node(2).status().listenerFailures());
    }

    private static List<String> eventsOf(String node, List<String> events) {
        return events.stream().filter(event -> event.startsWith(node)).toList();
    }

    private Candidacy join(int node, List<String> events, boolean fails) {
        Candidacy candidacy = cluster.node(node).leaderElection("invoices").join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                events.add(node + "+");
                assertFalse(fails, "This listener fails on purpose.");
            }

            @Override
            public void revoked(LockHandle leadership) {
                events.add(node + "-");
            }
        });
        cluster.settle();
        return candidacy;
    }

    @Test
    void tokensAreUniqueAndNoTicketIsLeftUnderRandomPartitions() {
        int granted = 0;
        for (int seed : Seeds.range(1, 100)) {
            SimulatedCoordinators run = new SimulatedCoordinators(seed);
            Random random = new Random(seed);
            List<LockHandle> handles = new ArrayList<>();
            List<CompletableFuture<?>> requests = new ArrayList<>();
            List<LockHandle> overlapping = new ArrayList<>();
            for (int round = 0; round < 25; round++) {
                DistributedLock lock = run.node(1 + random.nextInt(3)).lock("a");
                Duration timeout = Duration.ofMillis(new long[] {0, 50, 3_600_000}[random.nextInt(3)]);
                CompletableFuture<Optional<LockHandle>> request = lock.tryAcquireAsync(timeout);
                Futures.ignore(request.thenAccept(held -> held.ifPresent(handle -> {
                    if (handle.isHeld() && handles.stream().anyMatch(LockHandle::isHeld)) {
                        overlapping.add(handle);
                    }
                    handles.add(handle);
                })));
                requests.add(request);
                run.group.stepWithRandomPartitions(random);
                run.group.advance(random.nextInt(12) == 0 ? 4000 : random.nextInt(30)); // Some leases end.
                if (random.nextInt(4) == 0) {
                    requests.get(random.nextInt(requests.size())).cancel(false);
                } else if (random.nextBoolean()) {
                    releaseAll(handles);
                }
            }
            run.heal();
            for (int i = 0; i <= requests.size(); i++) { // Each waiting request gets the lock in turn.
                assertTrue(handles.stream().filter(LockHandle::isHeld).count() <= 1, "seed " + seed);
                boolean wereAllServed = requests.stream().allMatch(CompletableFuture::isDone);
                releaseAll(handles);
                run.settle();
                if (wereAllServed) {
                    break;
                }
            }
            assertEquals(List.of(), overlapping, "seed " + seed);
            assertTrue(requests.stream().allMatch(CompletableFuture::isDone), "seed " + seed);
            long last = run.await(run.node(1).lock("a").tryAcquireAsync())
                    .orElseThrow()
                    .fencingToken();
            Set<Long> tokens = new HashSet<>();
            for (LockHandle handle : handles) {
                assertTrue(tokens.add(handle.fencingToken()) && handle.fencingToken() < last, "seed " + seed);
            }
            for (int node = 1; node <= 3; node++) {
                assertEquals(0, run.node(node).status().waitingLockRequests(), "seed " + seed);
            }
            granted += tokens.size();
        }
        assertTrue(!Seeds.areComplete() || granted > 300, granted + " granted");
    }

    private static void releaseAll(List<LockHandle> handles) {
        handles.forEach(handle -> Futures.ignore(handle.releaseAsync()));
    }
}
