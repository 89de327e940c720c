package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.SimulatedCluster.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Tests what Raft does without the ring: heartbeats, elections, leases and the end of sessions. Time is simulated. */
class DatagramRouteTest {
    private static final int SEEDS = 10;

    /** Receives the leader and the two followers. */
    private interface Scenario {
        void run(SimulatedCluster cluster, int leader, int follower, int other);
    }

    private static void forEachSeed(Scenario scenario) {
        forEachSeed(128 << 10, scenario);
    }

    private static void forEachSeed(long heapBytes, Scenario scenario) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimulatedCluster cluster = new SimulatedCluster(seed, 3);
            cluster.heapBytes = heapBytes;
            List.of(1, 2, 3).forEach(cluster::newDisk);
            cluster.start(voters(1, 2, 3), 1, 2, 3);
            cluster.group.advance(1000 + 37L * seed);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            int leader = cluster.replica(1).status().leader();
            scenario.run(cluster, leader, leader % 3 + 1, (leader + 1) % 3 + 1);
            assertEquals(List.of(), cluster.violations);
        }
    }

    /** Cuts a node off. The ring does not notice, and delivers nothing. */
    private static void cut(SimulatedCluster cluster, int node) {
        cluster.group.cutLinks(List.of(Set.of(node), Set.of(node % 3 + 1, (node + 1) % 3 + 1)));
    }

    private static List<BooleanSupplier> periods(SimulatedCluster cluster, int... nodes) {
        return Arrays.stream(nodes)
                .mapToObj(node -> cluster.run(node).journal().period())
                .toList();
    }

    private static void assertUninterrupted(List<BooleanSupplier> periods) {
        assertTrue(periods.stream().allMatch(BooleanSupplier::getAsBoolean), "the members keep their locks");
    }

    @Test
    void lossOfAFollowerDoesNotPauseWrites() {
        forEachSeed((cluster, leader, follower, other) -> {
            cut(cluster, other);
            long startMillis = cluster.group.clockMillis();
            cluster.write(leader, 50);
            cluster.write(follower, 50);
            assertEquals(startMillis, cluster.group.clockMillis());
        });
    }

    /** The leader's clock and timer stand still, so only the number of entries can make it announce a commit. */
    @Test
    void followerAppliesALongSeriesBeforeItEnds() {
        forEachSeed(64 << 20, (cluster, leader, follower, other) -> {
            long startMillis = cluster.group.clockMillis();
            cluster.run(leader).process().block("timer");
            cluster.write(leader, 100);
            assertEquals(startMillis, cluster.group.clockMillis());
            int applied = Math.max(
                    cluster.commands(follower).size(), cluster.commands(other).size());
            assertTrue(applied >= 100 - 32, applied + " commands are applied");
        });
    }

    @Test
    void leaderIsReplacedWithinASecondWhileTheRingStalls() {
        forEachSeed((cluster, leader, follower, other) -> {
            List<BooleanSupplier> periods = periods(cluster, follower, other);
            cut(cluster, leader);
            CompletableFuture<byte[]> write = cluster.submit(follower, cluster.nextCommand());
            cluster.group.advance(1000);
            assertTrue(write.isDone() && !write.isCompletedExceptionally());
            cluster.group.advance(20_000);
            assertUninterrupted(periods);
        });
    }

    @Test
    void followerThatWasCutOffDoesNotDeposeTheLeader() {
        forEachSeed((cluster, leader, follower, other) -> {
            long term = cluster.replica(leader).status().term();
            cut(cluster, other);
            cluster.group.advance(20_000);
            cluster.group.cutLinks(List.of());
            cluster.group.advance(1000);
            cluster.write(other, 1);
            assertEquals(term, cluster.replica(other).status().term());
        });
    }

    /** The writes exceed the log in memory, so the paused member also needs a snapshot. */
    @Test
    void pauseThatTheRingToleratesCostsNoLock() {
        for (boolean isLeaderPaused : List.of(false, true)) {
            forEachSeed((cluster, leader, follower, other) -> {
                int paused = isLeaderPaused ? leader : other;
                List<BooleanSupplier> periods = periods(cluster, 1, 2, 3);
                long endMillis = cluster.group.clockMillis() + 2999;
                cluster.run(paused).process().block("");
                cut(cluster, paused);
                cluster.group.advance(1000);
                cluster.write(follower, 300);
                cluster.group.advance(endMillis - cluster.group.clockMillis());
                cluster.group.cutLinks(List.of());
                cluster.run(paused).process().unblockAll();
                cluster.group.advance(10_000);
                assertUninterrupted(periods);
                assertEquals(300, cluster.commands(paused).size());
            });
        }
    }

    /** The member never learns of the partition, and {@link SimulatedCluster} checks its lease at its departure. */
    @Test
    void leaseEndsBeforeTheSessionEvenIfTheProtocolThreadIsBlocked() {
        for (boolean isLeaderCutOff : List.of(false, true)) {
            forEachSeed((cluster, leader, follower, other) -> {
                int lost = isLeaderCutOff ? leader : other;
                BooleanSupplier period = cluster.run(lost).journal().period();
                int events = cluster.run(follower).journal().events.size();
                cluster.run(lost).process().block("replication");
                cluster.isolate(lost);
                cluster.group.advance(3000);
                assertTrue(period.getAsBoolean());
                assertEquals(events, cluster.run(follower).journal().events.size());
                cluster.group.advance(1000);
                assertFalse(period.getAsBoolean());
                cluster.group.advance(800); // the leader allows for the drift of both clocks
                assertEquals(events + 1, cluster.run(follower).journal().events.size(), "the session has ended");
            });
        }
    }

    @Test
    void sessionOfAMemberThatClosesEndsImmediately() {
        forEachSeed((cluster, leader, follower, other) -> {
            int events = cluster.run(follower).journal().events.size();
            cluster.replica(leader).close();
            cluster.group.settle();
            assertEquals(events + 1, cluster.run(follower).journal().events.size());
        });
    }

    /** The window is so small that some of the commands have been sent and others have not. */
    @Test
    void commandsEndWithTheirSession() {
        forEachSeed((cluster, leader, follower, other) -> {
            ReplicaMember before = cluster.run(other).journal().self();
            cut(cluster, other);
            List<CompletableFuture<byte[]>> writes = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                writes.add(cluster.submit(other, cluster.nextCommand()));
            }
            cluster.group.advance(3400);
            cluster.isolate(other);
            cluster.group.advance(3000);
            cluster.isolate();
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            assertNotEquals(before, cluster.run(other).journal().self());
            writes.forEach(write -> assertEquals("NOT_APPLIED", cluster.outcome(write)));
            assertEquals(List.of(cluster.write(other, 1)), cluster.commands(other));
        });
    }

    @Test
    void commandSurvivesAnInterruptionThatItsSessionSurvives() {
        forEachSeed((cluster, leader, follower, other) -> {
            cut(cluster, other);
            CompletableFuture<byte[]> write = cluster.submit(other, cluster.nextCommand());
            cluster.group.advance(5000);
            cluster.expect(State.JOINING, other);
            cluster.group.cutLinks(List.of());
            cluster.group.advance(1000);
            assertEquals("done", cluster.outcome(write));
        });
    }

    @Test
    void writeNeedsAtMostEightDatagrams() {
        forEachSeed((cluster, leader, follower, other) -> {
            for (int node : List.of(leader, follower)) {
                long before = cluster.group.datagramCount();
                cluster.write(node, 20);
                assertTrue(cluster.group.datagramCount() - before <= 8 * 20);
            }
        });
    }

    @Test
    void seriesOfWritesInvolvesOnlyAMajorityAndSurvivesTheLossOfItsFollower() {
        forEachSeed(256 << 20, (cluster, leader, follower, other) -> {
            cluster.write(leader, 5);
            cluster.run(leader).process().block("timer");
            long before = cluster.group.datagramCount();
            long last = cluster.write(leader, 5);
            assertEquals(2 * 5, cluster.group.datagramCount() - before);
            int prompt = cluster.commands(follower).contains(last - 1) ? follower : other;
            int spare = follower + other - prompt;
            assertEquals(5, cluster.commands(spare).size());

            cut(cluster, prompt);
            CompletableFuture<byte[]> write = cluster.submit(leader, cluster.nextCommand());
            cluster.group.settle();
            cluster.run(leader).process().unblockAll();
            cluster.group.advance(RaftOutbox.DEFERRAL_MILLIS);
            assertTrue(write.isDone());
            assertEquals(cluster.commands(leader), cluster.commands(spare));

            // The former spare now gets its entries without waiting for a timer.
            cluster.run(leader).process().block("timer");
            cluster.write(leader, 3);
        });
    }

    @Test
    void membersThatTakeTurnsWaitForNoTimer() {
        forEachSeed((cluster, leader, follower, other) -> {
            cluster.run(leader).process().block("timer");
            for (int i = 0; i < 10; i++) {
                long command = cluster.write(i % 2 == 0 ? follower : other, 2);
                cluster.running()
                        .forEach(node -> assertTrue(cluster.commands(node).contains(command)));
            }
        });
    }

    @Test
    void absentVoterFindsMoreEntriesInMemoryThanAreUsuallyKept() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.heapBytes = 1 << 30;
        cluster.start(voters(1, 2, 3), 1, 2, 3);
        cluster.expect(State.AVAILABLE, 1, 2, 3);
        long usualBytes = new MemoryLimits(cluster.heapBytes).minRetainedBytes();
        writeBytes(cluster, 2 * usualBytes);
        assertTrue(cluster.replica(1).status().logBytes() <= usualBytes, cluster::describe);
        cluster.isolate(3);
        cluster.expect(State.AVAILABLE, 1, 2);
        writeBytes(cluster, 2 * usualBytes);
        assertTrue(cluster.replica(1).status().logBytes() >= 2 * usualBytes, cluster::describe);
    }

    private static void writeBytes(SimulatedCluster cluster, long totalBytes) {
        int commandBytes = 256 << 10;
        for (long written = 0; written < totalBytes; written += commandBytes) {
            ByteBuffer command = ByteBuffer.allocate(commandBytes).putLong(0, cluster.nextCommand());
            assertEquals("done", cluster.outcome(cluster.replica(1).submit(command)));
        }
    }

    @Test
    void largeCommandsPassALossyNetwork() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.heapBytes = 256 << 20;
        cluster.start(voters(1, 2, 3), 1, 2, 3);
        cluster.expect(State.AVAILABLE, 1, 2, 3);
        cluster.group.loseDatagrams(0.2);
        for (int node = 1; node <= 3; node++) {
            CompletableFuture<byte[]> write = cluster.replica(node)
                    .submit(ByteBuffer.allocate(Replica.MAX_COMMAND_BYTES).putLong(0, cluster.nextCommand()));
            cluster.group.advance(10_000);
            assertEquals("done", cluster.outcome(write));
        }
    }
}
