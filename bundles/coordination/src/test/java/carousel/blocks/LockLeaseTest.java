package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.host.HostedCoordinator;
import carousel.common.log.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what the lease of a session (Z-18) means for the holder of a lock. Node 4 does not vote. */
class LockLeaseTest {
    private static final int SEEDS = 24;

    private static SimulatedCoordinators start(long seed) {
        SimulatedCoordinators cluster = new SimulatedCoordinators(seed);
        cluster.await(cluster.open(4, builder -> builder, null).ready());
        return cluster;
    }

    private static List<Set<Integer>> without(int node) {
        return List.of(
                Set.of(node),
                IntStream.rangeClosed(1, 4)
                        .filter(other -> other != node)
                        .boxed()
                        .collect(Collectors.toSet()));
    }

    private static long toleratedPauseMillis(SimulatedCoordinators cluster) {
        return cluster.group.sessions(1).get(0).toleratedPauseMillis();
    }

    private static int leader(SimulatedCoordinators cluster, int observer) {
        return HostedCoordinator.of(cluster.node(observer)).replica().status().leader();
    }

    /** The holder's threads stand still in half of the runs, so only the clock can tell it of the loss. */
    @Test
    void holderThatIsCutOffStopsHoldingBeforeTheNextGrant() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCoordinators cluster = new SimulatedCoordinators(seed);
            SimulatedThreads.SimulatedProcess process = cluster.group.threads().newProcess(256 << 20);
            Coordinator fourth =
                    Coordinator.builder(cluster.group.cpg(4)).open(null, process, SimulatedCallbacks.of(cluster.group));
            boolean isFrozen = seed % 2 == 0;
            int node = isFrozen ? 4 : 1 + seed / 2 % 3;
            Coordinator holder = isFrozen ? fourth : cluster.node(node);
            LockHandle held = cluster.await(holder.lock("a").acquireAsync());
            CompletableFuture<Boolean> overlap = cluster.node(node % 3 + 1)
                    .lock("a")
                    .acquireAsync()
                    .thenApply(next -> held.isHeld() || holder.isAvailable());
            cluster.settle();
            if (isFrozen) {
                process.block("");
            }
            cluster.group.cutLinks(without(node));
            cluster.group.advance(new Random(seed).nextLong(2 * toleratedPauseMillis(cluster)));
            cluster.group.change(without(node));
            cluster.group.advance(3 * toleratedPauseMillis(cluster));
            assertFalse(overlap.getNow(true), "seed " + seed);
            process.unblockAll();
            cluster.heal();
            assertFalse(held.isHeld(), "seed " + seed);
            cluster.await(held.lost());
        }
    }

    /**
     * The holder's threads stand still while a replacement with its node id starts, in half of the runs with its process
     * id too. The others see the holder leave with either reason that is not the holder's own decision.
     */
    @Test
    void replacementDoesNotEndTheLeaseOfItsPredecessor() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCoordinators cluster = new SimulatedCoordinators(seed);
            SimulatedThreads.SimulatedProcess process = cluster.group.threads().newProcess(256 << 20);
            Coordinator holder = Coordinator.builder(cluster.group.cpg(4, 7))
                    .open(null, process, SimulatedCallbacks.of(cluster.group));
            LockHandle held = cluster.await(holder.lock("a").acquireAsync());
            CompletableFuture<Boolean> overlap =
                    cluster.node(1).lock("a").acquireAsync().thenApply(next -> held.isHeld());
            cluster.settle();
            process.block("");
            if (seed % 4 < 2) {
                cluster.group.crash(4);
                cluster.group.restart(4);
            } else {
                cluster.group.kill(4);
            }
            cluster.group.settle();
            Coordinator replacement = Coordinator.builder(cluster.group.cpg(4, 7 + seed % 2))
                    .open(null, cluster.group.environment(), SimulatedCallbacks.of(cluster.group));
            cluster.group.advance(3 * toleratedPauseMillis(cluster));
            assertFalse(overlap.getNow(true), "seed " + seed);
            assertTrue(replacement.isAvailable(), "seed " + seed);
        }
    }

    @Test
    void shortInterruptionCostsNoLock() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCoordinators cluster = start(seed);
            List<LockHandle> handles = acquireOnEachNode(cluster);
            cluster.group.advance(seed * 17L);
            cluster.group.cutLinks(without(1 + seed % 4));
            cluster.group.advance(toleratedPauseMillis(cluster) - 1);
            cluster.group.cutLinks(List.of());
            cluster.group.advance(3 * toleratedPauseMillis(cluster));
            assertTrue(handles.stream().allMatch(LockHandle::isHeld), "seed " + seed + ": " + handles);
        }
    }

    @Test
    void failureOfTheLeaderCostsNoOtherMemberItsLock() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCoordinators cluster = start(seed);
            List<LockHandle> handles = acquireOnEachNode(cluster);
            int leader = leader(cluster, 4);
            cluster.group.advance(seed * 17L);
            cluster.group.cutLinks(without(leader));
            cluster.group.advance(toleratedPauseMillis(cluster));
            cluster.group.change(without(leader));
            cluster.group.advance(3 * toleratedPauseMillis(cluster));
            for (int node = 1; node <= 4; node++) {
                assertEquals(node != leader, handles.get(node - 1).isHeld(), "seed " + seed + ", node " + node);
            }
        }
    }

    /** The write and the request are in flight when the session ends, and only the request may be repeated. */
    @Test
    void lockRequestOutlivesTheSessionButWriteDoesNot() {
        for (int node = 1; node <= 4; node++) {
            SimulatedCoordinators cluster = start(node);
            cluster.group.cutLinks(without(node));
            Futures.ignore(cluster.map(node).putAsync("key", "stale"));
            CompletableFuture<LockHandle> request = cluster.node(node).lock("a").acquireAsync();
            cluster.group.advance(toleratedPauseMillis(cluster));
            cluster.group.change(without(node));
            cluster.group.advance(toleratedPauseMillis(cluster));
            cluster.heal();
            assertTrue(cluster.await(request).isHeld(), "node " + node);
            assertEquals(Optional.empty(), cluster.await(cluster.map(node).getAsync("key")), "node " + node);
        }
    }

    private static List<LockHandle> acquireOnEachNode(SimulatedCoordinators cluster) {
        List<LockHandle> handles = new ArrayList<>();
        for (int node = 1; node <= 4; node++) {
            handles.add(cluster.await(cluster.node(node).lock("lock " + node).acquireAsync()));
        }
        return handles;
    }
}
