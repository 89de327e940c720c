package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.SimulatedCluster.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.blocks.SimulatedDisk;
import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a member that blocks or fails affects only itself, whether or not it is the leader. */
class IsolationTest {
    private static final Voters THREE = voters(1, 2, 3);

    private static SimulatedCluster started() {
        return started(false);
    }

    private static SimulatedCluster started(boolean usesRing) {
        SimulatedCluster cluster = new SimulatedCluster(1, 4);
        if (usesRing) {
            cluster.disableDatagrams();
        }
        List.of(1, 2, 3).forEach(cluster::newDisk);
        cluster.start(THREE, 1, 2, 3);
        cluster.expect(State.AVAILABLE, 1, 2, 3);
        return cluster;
    }

    private static int other(int node) {
        return node % 3 + 1;
    }

    @Test
    void blockedStateMachineOrDiskDelaysOnlyItsMember() {
        for (String thread : List.of("machine", "disk")) {
            for (int node = 1; node <= 3; node++) {
                SimulatedCluster cluster = started();
                cluster.run(node).process().block(thread);
                cluster.write(other(node), 300);
                assertTrue(cluster.replica(node).status().logBytes() < cluster.heapBytes / 6, "its log is bounded");
                CompletableFuture<byte[]> own = cluster.submit(node, cluster.nextCommand());
                CompletableFuture<Void> read = cluster.replica(node).readBarrier();
                cluster.group.advance(ReplicaSettings.DEFAULT_TIMEOUT.toMillis() + 1000);
                assertEquals("OUTCOME_UNKNOWN", cluster.outcome(own));
                assertEquals("NOT_APPLIED", cluster.outcome(read));

                cluster.run(node).process().unblockAll();
                cluster.group.advance(2000);
                cluster.write(node, 1);
                assertEquals(cluster.commands(other(node)), cluster.commands(node));
            }
        }
    }

    @Test
    void memberWithAHungDiskCountsTowardNoMajorityUntilItsWriteCompletes() {
        for (int node = 1; node <= 3; node++) {
            SimulatedCluster cluster = started();
            cluster.run(node).process().block("disk");
            cluster.write(other(node), 1);
            cluster.group.advance(31_000);
            cluster.expect(State.FAILED, node);
            assertTrue(cluster.replica(node).status().reason().contains("Check the disk"), cluster::describe);
            cluster.expect(State.AVAILABLE, other(node));
            assertEquals(
                    2, cluster.replica(other(node)).status().presentVoters().size());

            cluster.run(node).process().unblockAll();
            cluster.group.advance(1000);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.write(node, 1);
            assertEquals(cluster.commands(other(node)), cluster.commands(node));
        }
    }

    @Test
    void groupWhoseDisksAllHangIsNotAvailableAndLosesNothing() {
        for (boolean usesRing : List.of(false, true)) {
            SimulatedCluster cluster = started(usesRing);
            long acknowledged = cluster.write(1, 1);
            List.of(1, 2, 3).forEach(node -> cluster.run(node).process().block("disk"));
            CompletableFuture<byte[]> write = cluster.submit(1, cluster.nextCommand());
            cluster.group.advance(32_000);
            cluster.expect(State.FAILED, 1, 2, 3);
            assertEquals("OUTCOME_UNKNOWN", cluster.outcome(write));

            List.of(1, 2, 3).forEach(node -> cluster.run(node).process().unblockAll());
            cluster.group.advance(1000);
            cluster.expect(State.AVAILABLE, 1, 2, 3);
            cluster.write(2, 1);
            assertTrue(cluster.commands(3).contains(acknowledged));
        }
    }

    @Test
    void repeatedShorterStallsOfADiskKeepItsMembersSession() {
        SimulatedCluster cluster = started();
        ReplicaMember session = cluster.replica(1).status().self();
        for (int stall = 0; stall < 3; stall++) {
            cluster.run(1).process().block("disk");
            cluster.write(2, 1);
            cluster.group.advance(25_000);
            cluster.run(1).process().unblockAll();
            cluster.group.settle();
        }
        assertEquals(session, cluster.replica(1).status().self());
    }

    @Test
    void blockedProtocolThreadIsReplacedAsLeader() {
        SimulatedCluster cluster = started();
        int leader = cluster.replica(1).status().leader();
        cluster.run(leader).process().block("replication");
        CompletableFuture<byte[]> write = cluster.submit(other(leader), cluster.nextCommand());
        cluster.group.advance(10_000);
        assertEquals("done", cluster.outcome(write));
    }

    @Test
    void memberLeavesWhenItsStateMachineOrDiskFails() {
        for (int node = 1; node <= 3; node++) {
            for (String cause : List.of("OutOfMemoryError", "No space left")) {
                SimulatedCluster cluster = started();
                if (cause.startsWith("No space")) {
                    Objects.requireNonNull(cluster.disk(node)).failAfter(0);
                } else {
                    cluster.run(node).journal().applyFailure = new OutOfMemoryError();
                }
                cluster.write(other(node), 2);
                cluster.expect(State.FAILED, node);
                assertTrue(cluster.replica(node).status().reason().contains(cause));
                assertEquals("NOT_APPLIED", cluster.outcome(cluster.submit(node, cluster.nextCommand())));
                assertEquals("done", cluster.outcome(cluster.replica(node).closed()));
            }
        }
    }

    @Test
    void joinerSkipsDonorsThatCannotSave() {
        for (int healthy = 1; healthy <= 3; healthy++) {
            SimulatedCluster cluster = new SimulatedCluster(1, 4);
            cluster.start(THREE, 1, 2, 3);
            cluster.group.settle();
            cluster.write(healthy, 100);
            cluster.run(other(healthy)).journal().failsToSave = true;
            cluster.run(other(other(healthy))).process().block("machine");
            cluster.start(Voters.NONE, 4);
            cluster.group.advance(10_000);
            cluster.expect(State.AVAILABLE, 1, 2, 3, 4);
            assertEquals(100, cluster.commands(4).size());
        }
    }

    @Test
    void writesContinueWhileJoinerIsStuckInItsTransfer() {
        SimulatedCluster cluster = started();
        cluster.write(1, 200);
        cluster.start(Voters.NONE, 4);
        cluster.run(4).process().block("machine");
        cluster.write(2, 50);
        cluster.expect(State.JOINING, 4);
        cluster.run(4).process().unblockAll();
        cluster.expect(State.AVAILABLE, 4);
        assertEquals(1, cluster.run(4).journal().restoreCount, "the leader kept the entries after the snapshot");
        assertEquals(cluster.commands(1), cluster.commands(4));
    }

    @Test
    void concurrentCommandsShareSyncs() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.heapBytes = 256 << 20;
        List.of(1, 2, 3).forEach(cluster::newDisk);
        cluster.start(THREE, 1, 2, 3);
        cluster.group.settle();
        SimulatedDisk disk = Objects.requireNonNull(cluster.disk(1));
        int before = disk.syncCount();
        List<CompletableFuture<byte[]>> writes = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            writes.add(cluster.submit(1 + i % 3, cluster.nextCommand()));
        }
        writes.forEach(write -> assertEquals("done", cluster.outcome(write)));
        assertTrue(disk.syncCount() - before <= 3);
    }

    @Test
    void rejectsOversizedCommandsAndQueuesAndFailsPendingOnClose() {
        SimulatedCluster cluster = started();
        Replica replica = cluster.replica(1);
        assertEquals("TOO_BIG", cluster.outcome(replica.submit(ByteBuffer.allocate(Replica.MAX_COMMAND_BYTES + 1))));
        List.of(2, 3).forEach(node -> cluster.run(node).process().block("disk"));
        CompletableFuture<byte[]> sent = replica.submit(ByteBuffer.allocate(8 << 10));
        CompletableFuture<byte[]> waiting = replica.submit(ByteBuffer.allocate(8 << 10));
        assertEquals("QUEUE_FULL", cluster.outcome(replica.submit(ByteBuffer.allocate(8))));
        replica.close();
        assertEquals("OUTCOME_UNKNOWN", cluster.outcome(sent));
        assertEquals("NOT_APPLIED", cluster.outcome(waiting));
    }

    @Test
    void ignoresAndReportsForeignMember() {
        SimulatedCluster cluster = started();
        CpgSession foreign = cluster.group.cpg(4).join("journal", (sender, message) -> {});
        for (int length = 0; length < 300; length++) {
            byte[] bytes = new byte[length + 3];
            cluster.random.nextBytes(bytes);
            ByteBuffer message = ByteBuffer.wrap(bytes).put(0, new byte[] {'R', 1, (byte) (1 + length % 20)});
            var _ = foreign.multicast(message);
        }
        cluster.group.advance(6000);
        cluster.write(1, 1);
        assertTrue(String.valueOf(cluster.replica(1).status().conflict())
                .contains(foreign.self().toString()));
    }

    @Test
    void blockedCallbackStopsNoOther() throws Exception {
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        CountDownLatch finished = new CountDownLatch(8);
        for (int i = 0; i < 8; i++) {
            CallbackExecutor.SHARED.execute(() -> {
                last.join();
                finished.countDown();
            });
        }
        CallbackExecutor.SHARED.execute(() -> last.complete(true));
        assertTrue(finished.await(1, TimeUnit.MINUTES));
    }
}
