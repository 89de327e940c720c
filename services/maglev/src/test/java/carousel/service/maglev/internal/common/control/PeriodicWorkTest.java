package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Counts the passes of the reconcile loop and the wake-ups of the event loop in simulated time. */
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

    /** Returns at how many different times the loop's timers fire in ten seconds at rest. */
    private static int wakeupsInTenSeconds(Map<String, String> keys, int usable) {
        TestCluster cluster = new TestCluster();
        TestCluster.Node node = cluster.add(1, keys);
        cluster.loop.advanceMillis(1234);
        node.balancer
                .elector()
                .abilityChanged(new Ability(
                        Map.of("service", new Fitness(usable, 1, false)), new Presence(Set.of(), Map.of())));
        cluster.loop.advanceMillis(60_000);
        assertEquals(usable, node.assignment.owned().size());
        long endNanos = cluster.loop.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        Set<Long> times = new HashSet<>();
        while (cluster.loop.expireNext(endNanos - cluster.loop.nanoTime())) {
            times.add(cluster.loop.nanoTime());
        }
        return times.size();
    }

    @Test
    void ownerAtRestWakesOnceASecondAndAnyOtherNodeEveryFiveSeconds() {
        assertEquals(10, wakeupsInTenSeconds(FLOATING_ONLY, 1));
        assertEquals(2, wakeupsInTenSeconds(FLOATING_ONLY, 0));
    }

    @Test
    void firstPoolEndsTheLongIntervalImmediately() {
        for (int phaseMillis = 0; phaseMillis < 5000; phaseMillis += 500) {
            TestCluster cluster = new TestCluster();
            TestCluster.Node node = cluster.add(1, FLOATING_ONLY);
            cluster.loop.advanceMillis(60_000 + phaseMillis);
            node.set("pool.web.backends", "10.77.0.11");
            cluster.loop.advanceMillis(200);
            long before = node.installer.passCount();
            cluster.loop.advanceMillis(1000);
            assertEquals(before + 1, node.installer.passCount());
        }
    }

    private static TestCluster clusterWhoseReconcileLoop(AtomicBoolean hangs) {
        TestCluster cluster = new TestCluster(1, task -> {
            if (!hangs.get()) {
                task.run();
            }
        });
        cluster.network.runOn(cluster.loop);
        return cluster;
    }

    @Test
    void firstPoolDoesNotDelayTheReportOfALoopThatHangs() {
        for (int poolMillis = 100; poolMillis < 15_000; poolMillis += 500) {
            AtomicBoolean hangs = new AtomicBoolean();
            TestCluster cluster = clusterWhoseReconcileLoop(hangs);
            TestCluster.Node node = cluster.add(1, FLOATING_ONLY);
            cluster.loop.advanceMillis(60_000);
            for (long before = node.installer.passCount(); node.installer.passCount() == before; ) {
                assertTrue(cluster.loop.expireNext(TimeUnit.SECONDS.toNanos(5)));
            }
            hangs.set(true);
            cluster.loop.advanceMillis(poolMillis);
            node.set("pool.web.backends", "10.77.0.11");
            cluster.loop.advanceMillis(16_000 - poolMillis);
            assertTrue(node.balancer.stalls().ofForwarding(), "with a pool after " + poolMillis + " ms");
        }
    }

    @Test
    void loopThatHangsOnAnIdleNodeIsReportedWithinSixteenSeconds() {
        for (int phaseMillis = 0; phaseMillis < 5000; phaseMillis += 500) {
            AtomicBoolean hangs = new AtomicBoolean();
            TestCluster cluster = clusterWhoseReconcileLoop(hangs);
            TestCluster.Node node = cluster.add(1, FLOATING_ONLY);
            cluster.loop.advanceMillis(60_000 + phaseMillis);
            node.installer.requestReconcile();
            hangs.set(true);
            cluster.loop.advanceMillis(10_000);
            assertFalse(node.balancer.stalls().ofForwarding());
            cluster.loop.advanceMillis(6000);
            assertTrue(node.balancer.stalls().ofForwarding());
        }
    }
}
