package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the lock under random partitions, merges and member crashes. */
@SuppressWarnings("deprecation")
class ClusterLockTest {
    private static final int SEEDS = Seeds.count(150);
    private static final int NODES = 3;

    private static final long SETTLE_MILLIS = 3000;

    private record Grant(int node, ClusterLock.Holding holding) {}

    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
    private static final class Run {
        final Random random;
        final TimedGroup group;
        final ClusterLock[] locks = new ClusterLock[NODES + 1];
        final SimulatedThreads.SimulatedProcess[] processes = new SimulatedThreads.SimulatedProcess[NODES + 1];

        /** A second restart before these have completed would lose the state, which is only in memory. */
        final List<CompletableFuture<Void>> recoveries = new ArrayList<>();

        /** The grants to live processes. */
        final List<Grant> grants = new ArrayList<>();

        /** The lock requests of live processes, with their nodes. */
        final Map<CompletableFuture<?>, Integer> requests = new HashMap<>();

        final Set<Long> tokens = new TreeSet<>();
        final Set<Long> duplicateTokens = new TreeSet<>();

        Run(long seed) {
            random = new Random(seed);
            group = new TimedGroup(seed, NODES);
        }

        void join(int node) {
            SimulatedThreads.SimulatedProcess process = group.threads().newProcess(256 << 20);
            processes[node] = process;
            locks[node] = new ClusterLock(
                    table -> {
                        // The process id stays the same after a restart, as in a container.
                        ReplicatedState state = new ReplicatedState(
                                group.cpg(node, 1), "lock", NODES, table, group.executor(), process);
                        recoveries.add(state.ready());
                        return state;
                    },
                    SimulatedCallbacks.of(group),
                    0);
        }

        void kill(int node) {
            group.kill(node);
            processes[node].kill();
            grants.removeIf(grant -> grant.node() == node);
            requests.values().removeIf(requester -> requester == node);
        }

        void acquire(int node) {
            ClusterLock lock = locks[node];
            CompletableFuture<ClusterLock.Holding> request = lock.acquire();
            requests.put(request, node);
            request.thenAccept(held -> {
                if (!tokens.add(held.token())) {
                    duplicateTokens.add(held.token());
                }
                if (lock == locks[node]) {
                    grants.add(new Grant(node, held));
                }
            });
        }

        void closeAll() {
            List.copyOf(grants).forEach(grant -> grant.holding().close());
        }

        void steps(int maxSteps) {
            for (int i = random.nextInt(maxSteps); i > 0; i--) {
                group.step();
            }
        }

        long held() {
            return grants.stream().filter(grant -> grant.holding().isHeld()).count();
        }
    }

    @Test
    void grantsUniqueTokensAndServesEveryRequest() {
        int granted = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            for (int node = 1; node <= NODES; node++) {
                run.join(node);
            }
            for (int round = 0; round < 15; round++) {
                run.acquire(1 + run.random.nextInt(NODES));
                run.steps(200);
                if (run.random.nextInt(3) == 0) {
                    Map<Integer, Set<Integer>> partitions = new TreeMap<>();
                    for (int node = 1; node <= NODES; node++) {
                        partitions
                                .computeIfAbsent(run.random.nextInt(2), side -> new TreeSet<>())
                                .add(node);
                    }
                    run.group.change(partitions.values());
                }
                if (run.random.nextInt(4) == 0 && run.recoveries.stream().allMatch(CompletableFuture::isDone)) {
                    int node = 1 + run.random.nextInt(NODES);
                    run.kill(node);
                    run.join(node);
                }
                run.steps(300);
                if (run.random.nextBoolean()) {
                    run.closeAll();
                }
            }
            run.group.change(List.of(Set.of(1, 2, 3)));
            for (int i = 0; i < 20; i++) { // Each waiting member gets the lock in turn.
                run.group.advance(SETTLE_MILLIS);
                assertTrue(run.held() <= 1, "seed " + seed + ": " + run.held() + " concurrent holders");
                run.closeAll();
                if (run.requests.keySet().stream().allMatch(CompletableFuture::isDone)) {
                    break;
                }
            }
            run.group.advance(SETTLE_MILLIS);
            assertEquals(0, run.held(), "seed " + seed);
            assertTrue(
                    run.requests.keySet().stream().allMatch(CompletableFuture::isDone),
                    "seed " + seed + ": all had the lock in turn");
            int before = run.tokens.size();
            run.acquire(2);
            run.group.advance(SETTLE_MILLIS);
            assertEquals(1, run.held(), "seed " + seed + ": the lock is free again");
            assertEquals(before + 1, run.tokens.size(), "seed " + seed);
            long newest = run.grants.get(run.grants.size() - 1).holding().token();
            assertTrue(
                    run.tokens.stream().allMatch(token -> token <= newest),
                    "seed " + seed + ": the newest holder has the highest token");
            assertEquals(Set.of(), run.duplicateTokens, "seed " + seed);
            granted += run.tokens.size();
        }
        assertTrue(granted > 5 * SEEDS, granted + " granted");
    }

    @Test
    void grantsLockInRequestOrder() {
        Run run = new Run(1);
        for (int node = 1; node <= NODES; node++) {
            run.join(node);
        }
        run.group.advance(SETTLE_MILLIS);
        for (int node : new int[] {2, 3, 1}) {
            run.acquire(node);
            run.group.advance(SETTLE_MILLIS);
        }
        assertEquals(List.of(2), nodes(run));
        long first = run.grants.get(0).holding().token();
        run.kill(2); // while it holds the lock
        run.group.advance(SETTLE_MILLIS + 6000); // Its lease has to end first.
        assertEquals(List.of(3), nodes(run));
        long second = run.grants.get(0).holding().token();
        run.closeAll();
        run.group.advance(SETTLE_MILLIS);
        assertEquals(List.of(3, 1), nodes(run));
        assertTrue(first < second && second < run.grants.get(1).holding().token());
    }

    private static List<Integer> nodes(Run run) {
        return run.grants.stream().map(Grant::node).toList();
    }
}
