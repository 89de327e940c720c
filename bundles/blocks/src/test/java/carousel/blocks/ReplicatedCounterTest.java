package carousel.blocks;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class ReplicatedCounterTest {
    private static final int SEEDS = Seeds.count(200);
    private static final List<Set<Integer>> ALL_NODES = List.of(Set.of(1, 2, 3));

    private static List<ReplicatedCounter> joinAll(TimedGroup group) {
        List<ReplicatedCounter> counters = Stream.of(1, 2, 3)
                .map(node -> new ReplicatedCounter(sum ->
                        new ReplicatedState(group.cpg(node), "orders", 3, sum, group.executor(), group.environment())))
                .toList();
        group.settle();
        return counters;
    }

    private static CorosyncStatus status(ExecutionException failure) {
        return assertInstanceOf(CorosyncException.class, failure.getCause()).status();
    }

    @Test
    void partitionedMemberRejectsChangesAndCatchesUp() throws Exception {
        TimedGroup group = new TimedGroup(1, 3);
        List<ReplicatedCounter> counters = joinAll(group);
        group.change(List.of(Set.of(1), Set.of(2, 3)));
        group.settle();
        var rejected = counters.get(0).add(100);
        var raised = counters.get(1).add(7);
        var lowered = counters.get(1).add(-2);
        group.settle();
        assertEquals(
                CorosyncStatus.TRY_AGAIN,
                status(assertThrows(ExecutionException.class, () -> rejected.get(0, SECONDS))));
        assertEquals(7, raised.get(0, SECONDS));
        assertEquals(5, lowered.get(0, SECONDS));
        assertEquals(0, counters.get(0).get());
        group.change(ALL_NODES);
        group.settle();
        assertEquals(5, counters.get(0).get());
    }

    @Test
    void neverIssuesNumberTwiceAcrossPartitions() throws Exception {
        int issued = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            TimedGroup group = new TimedGroup(seed, 3);
            List<ReplicatedCounter> counters = joinAll(group);
            Set<Long> numbers = new HashSet<>();
            int resultsLost = 0;
            for (CompletableFuture<Long> result : countWhileRingsChange(group, counters, new Random(seed))) {
                try {
                    assertTrue(numbers.add(result.get(0, SECONDS)), "seed " + seed);
                } catch (ExecutionException e) {
                    resultsLost += status(e) == CorosyncStatus.INTERRUPT ? 1 : 0;
                }
            }
            for (ReplicatedCounter counter : counters) {
                assertEquals(numbers.size() + resultsLost, counter.get(), "seed " + seed);
            }
            issued += numbers.size();
        }
        assertTrue(issued > SEEDS, "numbers issued: " + issued);
    }

    private static List<CompletableFuture<Long>> countWhileRingsChange(
            TimedGroup group, List<ReplicatedCounter> counters, Random random) {
        List<CompletableFuture<Long>> results = new ArrayList<>();
        while (results.size() < 20) {
            results.add(counters.get(random.nextInt(3)).add(1));
            group.stepWithRandomPartitions(random);
        }
        group.change(ALL_NODES);
        group.advance(5000);
        return results;
    }
}
