package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests in simulated time that a lock passes on only after its holder's callbacks. Node 4 has a stalled executor. */
class HandOverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    enum Release {
        CANDIDACY,
        HANDLE,
        CLOSE,
        WITHDRAWAL
    }

    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);
    private final Queue<Runnable> stalled = new ArrayDeque<>();
    private final Coordinator slow = cluster.open(4, builder -> builder.revocationTimeout(TIMEOUT), stalled::add);
    private final List<String> events = new ArrayList<>();

    private void runStalled() {
        for (cluster.settle(); !stalled.isEmpty(); cluster.settle()) {
            stalled.remove().run();
        }
    }

    private Candidacy join(Coordinator member, String election, String name) {
        Candidacy candidacy = member.leaderElection(election).join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                events.add(name + "+");
            }

            @Override
            public void revoked(LockHandle leadership) {
                events.add(name + "-");
            }
        });
        runStalled();
        return candidacy;
    }

    private static void release(Release how, Coordinator member, Candidacy candidacy) {
        switch (how) {
            case CANDIDACY -> candidacy.close();
            case HANDLE -> candidacy.leadership().ifPresent(handle -> Futures.ignore(handle.releaseAsync()));
            case CLOSE -> Futures.ignore(member.leave());
            case WITHDRAWAL -> Futures.ignore(HostedCoordinator.of(member).withdraw("The test has withdrawn it."));
        }
    }

    @ParameterizedTest
    @EnumSource
    void successorWaitsForRevoked(Release how) {
        Candidacy first = join(slow, "jobs", "first");
        Candidacy second = join(cluster.node(1), "jobs", "second");
        LockHandle leadership = first.leadership().orElseThrow();
        release(how, slow, first);
        assertFalse(leadership.isHeld());
        cluster.settle();
        assertFalse(second.isLeader());
        assertTrue(slow.isAvailable());
        Futures.ignore(slow.transaction()
                .ifHeld(leadership)
                .put(slow.map("map", Codec.STRING), "last", "write")
                .commitAsync());
        cluster.settle();
        assertEquals(Optional.of("write"), cluster.map(1).getLocal("last"));
        runStalled();
        assertEquals(List.of("first+", "first-", "second+"), events);
    }

    @ParameterizedTest
    @EnumSource
    void successorStartsAfterTheRevocationTimeout(Release how) {
        Candidacy first = join(slow, "jobs", "first");
        Candidacy second = join(cluster.node(1), "jobs", "second");
        release(how, slow, first);
        cluster.group.advance(TIMEOUT.toMillis() - 1);
        assertFalse(second.isLeader());
        cluster.settle();
        assertTrue(second.isLeader());
        runStalled();
        assertEquals(List.of("first+", "second+", "first-"), events);
    }

    @Test
    void successorOfFailedListenerWaitsForRevoked() {
        slow.leaderElection("jobs").join(leadership -> {
            throw new IllegalStateException("This listener fails on purpose.");
        });
        cluster.settle();
        Candidacy second = cluster.node(1).leaderElection("jobs").join(leadership -> {});
        stalled.remove().run();
        cluster.settle();
        assertFalse(second.isLeader());
        runStalled();
        assertTrue(second.isLeader());
    }

    @Test
    void closeRevokesAllLocksUnderOneTimeout() {
        join(slow, "a", "a");
        join(slow, "b", "b");
        CompletableFuture<LockHandle> plain = slow.lock("plain").acquireAsync();
        runStalled();
        CompletableFuture<LockHandle> next = cluster.node(1).lock("plain").acquireAsync();
        long startMillis = cluster.group.clockMillis();
        CompletableFuture<Void> closed = slow.leave();
        assertFalse(plain.join().isHeld());
        cluster.settle();
        assertFalse(next.isDone());
        Futures.ignore(plain.join().releaseAsync());
        assertTrue(cluster.await(next).isHeld(), "a released lock does not wait for the others");
        assertFalse(closed.isDone());
        cluster.group.advance(startMillis + TIMEOUT.toMillis() + 1000 - cluster.group.clockMillis());
        assertTrue(closed.isDone());
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOSE", "WITHDRAWAL"})
    void openHandleKeepsItsLockUntilTheTimeoutAndLearnsOfTheLossFirst(Release how) {
        CompletableFuture<LockHandle> plain = slow.lock("plain").acquireAsync();
        runStalled();
        CompletableFuture<Void> lost = plain.join().lost();
        CompletableFuture<Boolean> overlapped = cluster.node(1)
                .lock("plain")
                .acquireAsync()
                .thenApply(next -> plain.join().use().isProtected() || !lost.isDone());

        release(how, slow, join(cluster.node(1), "jobs", "unrelated"));
        cluster.group.advance(TIMEOUT.toMillis() - 1);
        assertFalse(overlapped.isDone());
        assertTrue(plain.join().use().isProtected());
        assertFalse(cluster.await(overlapped));
    }

    @Test
    void candidateThatWasNotCalledYetDelaysNothing() {
        slow.leaderElection("jobs").join(leadership -> events.add("elected"));
        cluster.await(cluster.node(1).ready());
        cluster.await(slow.leave());
        runStalled();
        assertEquals(List.of(), events);
    }

    @Test
    void closingMemberGrantsNothing() {
        join(slow, "jobs", "first");
        LockHandle held = cluster.await(cluster.node(1).lock("a").acquireAsync());
        CompletableFuture<LockHandle> waiting = slow.lock("a").acquireAsync();
        cluster.settle();
        Futures.ignore(slow.leave());
        cluster.await(held.releaseAsync());
        assertTrue(cluster.await(cluster.node(2).lock("a").tryAcquireAsync()).isPresent());
        runStalled();
        assertEquals(
                CorosyncStatus.BAD_HANDLE,
                cluster.failure(NotAppliedException.class, waiting).status());
    }

    @Test
    void withdrawingMemberYieldsItsTurnAndContinuesAfterRejoining() {
        Candidacy candidacy = join(slow, "jobs", "first");
        LockHandle held = cluster.await(cluster.node(1).lock("a").acquireAsync());
        CompletableFuture<LockHandle> waiting = slow.lock("a").acquireAsync();
        cluster.settle();
        CompletableFuture<Void> withdrawn = HostedCoordinator.of(slow).withdraw("The test has withdrawn it.");
        cluster.await(held.releaseAsync());
        LockHandle other =
                cluster.await(cluster.node(2).lock("a").tryAcquireAsync()).orElseThrow();
        assertFalse(withdrawn.isDone());
        HostedCoordinator.of(slow).rejoin();
        cluster.await(other.releaseAsync());
        runStalled();
        assertTrue(withdrawn.isDone() && slow.isAvailable());
        assertTrue(waiting.join().isHeld() && candidacy.isLeader());
    }

    /** The invariant: without a failure, no two listeners are between elected and the end of revoked. */
    @Test
    void termsNeverOverlapUnderRandomReleases() {
        AtomicInteger terms = new AtomicInteger();
        for (long seed = 1; seed <= 30; seed++) {
            SimulatedCoordinators run = new SimulatedCoordinators(seed);
            Random random = new Random(seed);
            Queue<Runnable> late = new ArrayDeque<>();
            run.open(4, builder -> builder, late::add);
            AtomicInteger running = new AtomicInteger();
            AtomicInteger overlaps = new AtomicInteger();
            LeaderListener listener = new LeaderListener() {
                @Override
                public void elected(LockHandle leadership) {
                    terms.incrementAndGet();
                    overlaps.addAndGet(running.getAndIncrement());
                }

                @Override
                public void revoked(LockHandle leadership) {
                    running.decrementAndGet();
                }
            };
            Candidacy rival = run.node(1).leaderElection("jobs").join(listener);
            Coordinator member = run.node(4);
            for (int round = 0; round < 20; round++) {
                Candidacy candidacy = member.leaderElection("jobs").join(listener);
                release(Release.HANDLE, run.node(1), rival);
                run.group.advance(random.nextInt(200));
                while (!late.isEmpty() && random.nextInt(4) > 0) {
                    late.remove().run();
                }
                release(random.nextBoolean() ? Release.HANDLE : Release.WITHDRAWAL, member, candidacy);
                run.group.steps(random.nextInt(100));
                HostedCoordinator.of(member).rejoin();
                candidacy.close();
            }
            assertEquals(0, overlaps.get(), "seed " + seed);
        }
        assertTrue(terms.get() > 100, terms + " terms");
    }
}
