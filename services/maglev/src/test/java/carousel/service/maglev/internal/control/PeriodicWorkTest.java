package carousel.service.maglev.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.service.maglev.internal.reconcile.Problem;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Counts the passes of the reconcile loop in simulated time. */
class PeriodicWorkTest {
    private static final Map<String, String> FLOATING_ONLY = Map.of("floating.service.addr", "192.0.2.20");

    private static int passesInTenSeconds(Map<String, String> keys, List<Problem> problems) {
        TestCluster cluster = new TestCluster();
        AtomicInteger passes = new AtomicInteger();
        cluster.add(1, keys).installer.addStep(readiness -> {
            passes.incrementAndGet();
            return problems;
        });
        cluster.loop.advanceMillis(60_500);
        passes.set(0);
        cluster.loop.advanceMillis(10_000);
        return passes.get();
    }

    @Test
    void checksPoolsEverySecond() {
        assertEquals(10, passesInTenSeconds(TestCluster.keys(), List.of()));
    }

    @Test
    void checksEveryFiveSecondsIfThereIsNothingToForward() {
        assertEquals(2, passesInTenSeconds(FLOATING_ONLY, List.of()));
    }

    @Test
    void newOwnerOfASingletonCausesAPassImmediately() {
        TestCluster cluster = new TestCluster();
        TestCluster.Node node = cluster.add(1, FLOATING_ONLY);
        cluster.loop.advanceMillis(60_500);
        AtomicInteger passes = new AtomicInteger();
        node.installer.addStep(readiness -> {
            passes.incrementAndGet();
            return List.of();
        });

        node.map.set("runtime.sam.owner.db", CmapValue.unsigned32(1));
        cluster.loop.run();

        assertEquals(1, passes.get());
    }

    @Test
    void checksEverySecondWhileThereIsAProblem() {
        assertEquals(10, passesInTenSeconds(FLOATING_ONLY, List.of(new Problem("test", "A setting is wrong."))));
    }
}
