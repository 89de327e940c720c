package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.CoordinatorStatus.State;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.host.MemberWatchdog;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Breaks the threads of the voter on node 4 in simulated time, while it holds a lock that node 1 waits for. */
class BrokenMemberTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);
    private final SimulatedThreads.SimulatedProcess process =
            cluster.group.threads().newProcess(256 << 20);
    private final Callbacks simulated = SimulatedCallbacks.of(cluster.group);
    private final Coordinator member = Coordinator.builder(cluster.group.cpg(4))
            .open(null, process, new Callbacks(this::runOwn, null, simulated::schedule));
    private final MemberWatchdog watchdog = HostedCoordinator.of(member).watchdog();
    private final LockHandle held = cluster.await(member.lock("a").acquireAsync());
    private final CompletableFuture<LockHandle> next = cluster.node(1).lock("a").acquireAsync();
    private boolean isHeapFull;
    private boolean dropsTasks;
    private boolean isLoopDead;
    private boolean hasStoppedNode;
    private boolean needsRestart;

    @BeforeEach
    void watch() {
        cluster.await(member.addVoter(4));
        watchdog.watchNode(() -> !isLoopDead, () -> hasStoppedNode = true);
        watchdog.whileFailed(() -> needsRestart = true);
    }

    private void runOwn(Runnable task) {
        if (isHeapFull) {
            isHeapFull = false;
            throw new OutOfMemoryError("Java heap space");
        }
        if (!dropsTasks) {
            simulated.runOwn(task);
        }
    }

    private void runRounds() {
        for (int round = 0; round < MemberWatchdog.MAX_STALLED_ROUNDS + 10; round++) {
            watchdog.check();
            cluster.group.advance(1000);
            assertFalse(held.isHeld() && next.isDone());
        }
    }

    private void assertFailsAndLeaves() {
        runRounds();
        assertEquals(State.FAILED, member.status().state());
        assertFalse(member.isAvailable());
        assertTrue(next.isDone() && hasStoppedNode && needsRestart);
        assertEquals(List.of(1, 2, 3), cluster.node(1).status().reachableVoters());
    }

    @Test
    void statusEndsWithTheLeaseAlthoughTheProtocolIsStalled() {
        process.block("replication");
        cluster.group.advance(10_000);
        assertFalse(member.status().available());
    }

    @ParameterizedTest
    @ValueSource(strings = {"replication", "machine"})
    void failsIfAThreadStops(String thread) {
        process.block(thread);
        assertFailsAndLeaves();
    }

    @Test
    void survivesATaskThatBlocksTheStateMachine() {
        AtomicBoolean hasBlocked = new AtomicBoolean();
        // The rounds pass while the task occupies its thread, so their probe cannot complete.
        HostedCoordinator.of(member).replica().probe(() -> {
            for (int round = 0; round < 10 * MemberWatchdog.MAX_STALLED_ROUNDS; round++) {
                watchdog.check();
            }
            hasBlocked.set(true);
        });
        runRounds();
        assertTrue(hasBlocked.get() && held.isHeld());
        assertEquals(State.AVAILABLE, member.status().state());
    }

    @Test
    void failsIfTheTasksOfItsLocksVanish() {
        dropsTasks = true;
        assertFailsAndLeaves();
    }

    @Test
    void failsImmediatelyIfAFullHeapLosesARelease() {
        isHeapFull = true;
        assertThrows(OutOfMemoryError.class, () -> Futures.ignore(held.releaseAsync()));
        assertEquals(State.FAILED, member.status().state());
        assertFailsAndLeaves();
    }

    @Test
    void failsIfItsEventLoopDies() {
        isLoopDead = true;
        assertFailsAndLeaves();
    }

    @Test
    void lackOfAMajorityIsNoFailure() {
        cluster.group.change(List.of(Set.of(1, 2, 3), Set.of(4)));
        runRounds();
        assertEquals(State.NO_MAJORITY, member.status().state());
        assertFalse(hasStoppedNode || needsRestart);
    }
}
