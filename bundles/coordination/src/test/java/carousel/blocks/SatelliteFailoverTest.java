package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.host.HostedCoordinator;
import carousel.itest.doubles.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Disconnects a satellite that holds a lock from its parents, which vote. Every step of every test checks that at most
 * one handle of the lock is held.
 */
class SatelliteFailoverTest {
    private static final int SATELLITE = 4;

    /** Outlasts a lease, the leader's margin and an election. */
    private static final long LONG_MILLIS = 12_000;

    /** A cluster in which the satellite holds the lock, and node 1 waits for it. */
    private static final class Fleet {
        final SimulatedCoordinators cluster;
        final TimedGroup group;
        final LockHandle held;
        final CompletableFuture<LockHandle> next;
        private final List<LockHandle> handles = new ArrayList<>();

        Fleet(int seed) {
            cluster = new SimulatedCoordinators(seed);
            group = cluster.group;
            group.makeSatellite(SATELLITE);
            group.checkAtEveryStep(() -> assertTrue(
                    handles.stream().filter(LockHandle::isHeld).count() <= 1, () -> "two holders with seed " + seed));
            cluster.open(SATELLITE, builder -> builder, null);
            held = cluster.await(request(SATELLITE));
            next = request(1);
            group.advance(seed * 17L % 200);
        }

        CompletableFuture<LockHandle> request(int node) {
            return cluster.node(node).lock("a").acquireAsync().thenApply(handle -> {
                handles.add(handle);
                return handle;
            });
        }

        void stop(int node) {
            HostedCoordinator.of(cluster.node(node)).replica().close();
        }
    }

    @Test
    void lockIsLostWithTheParent() {
        for (int seed : Seeds.range(1, 20)) {
            Fleet fleet = new Fleet(seed);

            fleet.group.releaseSatellite(SATELLITE);
            fleet.group.settle();

            assertFalse(fleet.held.isHeld(), "seed " + seed);
            fleet.group.advance(LONG_MILLIS);
            assertTrue(fleet.cluster.await(fleet.next).isHeld(), "seed " + seed);
        }
    }

    /** The outages end around the end of the lease, and sometimes on a parent that is cut off from the other voters. */
    @Test
    void lockHasOneHolderWhateverTheFailoversTake() {
        for (int seed : Seeds.range(1, 60)) {
            Fleet fleet = new Fleet(seed);
            Random random = new Random(seed);
            for (int round = 0; round < 3; round++) {
                fleet.group.releaseSatellite(SATELLITE);
                if (random.nextBoolean()) {
                    int alone = 1 + random.nextInt(3);
                    fleet.group.change(
                            List.of(Set.of(SATELLITE), Set.of(alone), Set.of(alone % 3 + 1, (alone + 1) % 3 + 1)));
                }
                fleet.group.advance(2800 + random.nextInt(2000));
                assertTrue(fleet.group.admitSatellite(SATELLITE, 1 + random.nextInt(3)));
                fleet.group.advance(random.nextInt(1000));
            }
            fleet.cluster.heal();
            fleet.group.advance(LONG_MILLIS);
            assertTrue(fleet.held.isHeld() || fleet.next.isDone(), "seed " + seed);
        }
    }

    @Test
    void newStateGrantsNoLockWhileADisconnectedSatelliteHoldsOneOfTheLostState() {
        for (int seed : Seeds.range(1, 20)) {
            Fleet fleet = new Fleet(seed);
            fleet.group.releaseSatellite(SATELLITE);
            for (int node = 1; node <= 3; node++) {
                fleet.stop(node);
            }
            fleet.group.settle();

            for (int node = 1; node <= 3; node++) {
                fleet.cluster.open(node, builder -> builder.voters(1, 2, 3), null);
            }
            CompletableFuture<LockHandle> granted = fleet.request(2);
            fleet.group.advance(LONG_MILLIS);

            assertTrue(fleet.cluster.await(granted).isHeld(), "seed " + seed);
            assertFalse(fleet.held.isHeld(), "seed " + seed);
        }
    }
}
