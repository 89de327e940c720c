package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.host.MapSweeper;
import carousel.common.log.Futures;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the removal of obsolete entries, in simulated time. */
class MapSweeperTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    private MapSweeper sweeper(int node) {
        return HostedCoordinator.of(cluster.node(node)).sweeper();
    }

    private static boolean isOld(byte[] value) {
        return Codec.STRING.decode(value).equals("old");
    }

    private void awaitSweep() {
        cluster.group.advance(MapSweeper.INTERVAL.toMillis());
        cluster.settle();
    }

    @Test
    void oneSweepRemovesAllObsoleteEntriesAndNoOthers() {
        for (int key = 0; key < 1000; key++) {
            Futures.ignore(cluster.map(1).putAsync("key" + key, key == 500 ? "new" : "old"));
        }
        DistributedMap<String> other = cluster.node(1).map("other", Codec.STRING);
        cluster.await(other.putAsync("key", "old"));
        sweeper(2).start("map", MapSweeperTest::isOld);
        cluster.settle();
        assertEquals(Map.of("key500", "new"), cluster.map(3).getLocalByPrefix(""));
        assertEquals(1, other.localSize());
    }

    @Test
    void keepsAnEntryThatWasWrittenAfterTheSearch() {
        cluster.await(cluster.map(1).putAsync("key", "old"));
        Futures.ignore(cluster.map(1).putAsync("key", "new"));
        assertEquals(Map.of("key", "old"), cluster.map(1).getLocalByPrefix(""));
        sweeper(1).removeSome("map", MapSweeperTest::isOld);
        cluster.settle();
        assertEquals(Map.of("key", "new"), cluster.map(1).getLocalByPrefix(""));
    }

    @Test
    void continuesAfterAFailureAndAPartition() {
        cluster.await(cluster.map(1).putAsync("first", "old"));
        AtomicInteger tests = new AtomicInteger();
        sweeper(3).start("map", value -> {
            if (tests.incrementAndGet() == 1) {
                throw new OutOfMemoryError();
            }
            return isOld(value);
        });
        cluster.settle();
        cluster.isolateNodeThree();
        cluster.await(cluster.map(1).putAsync("second", "old"));
        cluster.heal();
        cluster.group.advance(60_000);
        assertEquals(Map.of(), cluster.map(1).getLocalByPrefix(""));
    }

    @Test
    void sweepsAMapOnlyOncePerInterval() {
        cluster.await(cluster.map(1).putAsync("key", "new"));
        AtomicInteger tests = new AtomicInteger();
        for (int provider = 0; provider < 10; provider++) {
            sweeper(1).start("map", value -> tests.incrementAndGet() < 0);
        }
        awaitSweep();
        assertEquals(2, tests.get());
    }
}
