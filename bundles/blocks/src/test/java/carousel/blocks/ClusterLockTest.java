package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
class ClusterLockTest {
    private static final int SEEDS = 500;
    private static final int NODES = 3;

    private record Grant(int node, ClusterLock.Holding holding) {}

    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
    private static final class Run {
        final Random random;
        final SimulatedGroup group;
        final ClusterLock[] locks = new ClusterLock[NODES + 1];

        /** The grants to live processes. */
        final List<Grant> grants = new ArrayList<>();

        /** The lock requests of live processes, with their nodes. */
        final Map<CompletableFuture<?>, Integer> requests = new HashMap<>();

        final Set<Long> tokens = new TreeSet<>();
        final Set<Long> duplicateTokens = new TreeSet<>();

        Run(long seed) {
            random = new Random(seed);
            group = new SimulatedGroup(seed, NODES);
        }

        void join(int node) {
            locks[node] = new ClusterLock(
                    table -> new ReplicatedState(
                            group.cpg(node), "lock", NODES, table, group.executor(), group::clockMillis),
                    group.executor());
        }

        void kill(int node) {
            group.kill(node);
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
                run.steps(40);
                if (run.random.nextInt(3) == 0) {
                    Map<Integer, Set<Integer>> partitions = new TreeMap<>();
                    for (int node = 1; node <= NODES; node++) {
                        partitions
                                .computeIfAbsent(run.random.nextInt(2), side -> new TreeSet<>())
                                .add(node);
                    }
                    run.group.change(partitions.values());
                }
                if (run.random.nextInt(8) == 0) {
                    int node = 1 + run.random.nextInt(NODES);
                    run.kill(node);
                    run.join(node);
                }
                run.steps(60);
                if (run.random.nextBoolean()) {
                    run.closeAll();
                }
            }
            run.group.change(List.of(Set.of(1, 2, 3)));
            for (int i = 0; i < 20; i++) { // Each waiting member gets the lock in turn.
                run.group.settle();
                assertTrue(run.held() <= 1, "seed " + seed + ": " + run.held() + " concurrent holders");
                run.closeAll();
            }
            run.group.settle();
            assertEquals(0, run.held(), "seed " + seed);
            assertTrue(
                    run.requests.keySet().stream().allMatch(CompletableFuture::isDone),
                    "seed " + seed + ": all had the lock in turn");
            int before = run.tokens.size();
            run.acquire(2);
            run.group.settle();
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
        run.group.settle();
        for (int node : new int[] {2, 3, 1}) {
            run.acquire(node);
            run.group.settle();
        }
        assertEquals(List.of(2), nodes(run));
        long first = run.grants.get(0).holding().token();
        run.kill(2); // while it holds the lock
        run.group.settle();
        assertEquals(List.of(3), nodes(run));
        long second = run.grants.get(0).holding().token();
        run.closeAll();
        run.group.settle();
        assertEquals(List.of(3, 1), nodes(run));
        assertTrue(first < second && second < run.grants.get(1).holding().token());
    }

    private static List<Integer> nodes(Run run) {
        return run.grants.stream().map(Grant::node).toList();
    }
}
