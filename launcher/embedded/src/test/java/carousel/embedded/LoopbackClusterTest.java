package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.LoopbackAddresses;
import carousel.api.node.Node;
import carousel.blocks.Codec;
import carousel.blocks.LeaderListener;
import carousel.blocks.LockHandle;
import carousel.blocks.NotAppliedException;
import carousel.framework.LoopbackNetwork;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Uses the cluster as an application's test would. The assertions after a fault do not wait, because the fault does.
 */
class LoopbackClusterTest {
    private record Term(int nodeId, LockHandle leadership, long startNanos) {}

    private static List<Integer> ring(ClusterNode node) {
        return node.status().ring().members();
    }

    @Test
    void anotherNodeLeadsAfterTheLeaderIsKilled() throws Exception {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
            for (ClusterNode node : cluster.nodes()) {
                int id = node.id();
                node.leaderElection("scheduler")
                        .join(leadership -> terms.add(new Term(id, leadership, System.nanoTime())));
            }
            Term first = terms.take();
            CompletableFuture<Void> lost = first.leadership().lost();
            long killNanos = System.nanoTime();

            cluster.kill(first.nodeId());

            assertFalse(first.leadership().isHeld());
            lost.get(60, SECONDS);
            Term second = terms.take();
            assertTrue(second.startNanos() - killNanos > SECONDS.toNanos(1), "the lease outlasts the failure timeout");
            assertTrue(second.leadership().fencingToken() > first.leadership().fencingToken());
            assertEquals(2, ring(cluster.node(second.nodeId())).size());
            assertEquals(1, cluster.node(second.nodeId()).counter("jobs").incrementAndGet());
        }
    }

    @Test
    void onlyAStoppedLeaderCanFinishItsWork() throws Exception {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            CompletableFuture<Long> ofKilled = countWhenRevoked(cluster.node(1), "first");
            CompletableFuture<Long> ofStopped = countWhenRevoked(cluster.node(2), "second");

            cluster.kill(1);
            cluster.restart(1);
            cluster.stop(2);

            ExecutionException failure = assertThrows(ExecutionException.class, ofKilled::get);
            assertEquals(
                    NotAppliedException.class,
                    Objects.requireNonNull(failure.getCause()).getClass());
            assertEquals(1, ofStopped.get());
            assertEquals(List.of(1, 3), ring(cluster.node(3)));
        }
    }

    /** Makes a node the leader, and returns the result of the write with which it steps down. */
    private static CompletableFuture<Long> countWhenRevoked(ClusterNode node, String election) {
        CompletableFuture<LockHandle> elected = new CompletableFuture<>();
        CompletableFuture<Long> written = new CompletableFuture<>();
        node.leaderElection(election).join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                elected.complete(leadership);
            }

            @Override
            public void revoked(LockHandle leadership) {
                try {
                    written.complete(node.counter("farewells").incrementAndGet());
                } catch (RuntimeException e) {
                    written.completeExceptionally(e);
                }
            }
        });
        elected.join();
        return written;
    }

    @Test
    void partitionedHolderLosesItsLockAndCatchesUpAfterTheHeal() throws Exception {
        try (LoopbackCluster cluster = Carousel.loopback(3);
                LockHandle old = cluster.node(3).lock("invoices").acquire()) {
            cluster.partition(Set.of(3));

            assertFalse(old.isHeld());
            assertThrows(
                    NotAppliedException.class,
                    () -> cluster.node(3).counter("invoices").incrementAndGet());
            try (LockHandle next = cluster.node(1).lock("invoices").acquire()) {
                assertTrue(next.fencingToken() > old.fencingToken());
                assertEquals(1, cluster.node(1).counter("invoices").incrementAndGet());
            }

            cluster.heal();

            assertEquals(List.of(1, 2, 3), ring(cluster.node(3)));
            assertEquals(2, cluster.node(3).counter("invoices").incrementAndGet());
        }
    }

    @Test
    @Tag("long")
    void repeatedPartitionsCauseNoQuarantine() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            for (int round = 0; round < 3; round++) {
                cluster.partition(Set.of(1, 2), Set.of(3));
                assertEquals(
                        List.of(),
                        cluster.node(1)
                                .service(Node.class)
                                .failoverStatus()
                                .join()
                                .quarantined());
                cluster.heal();
            }
        }
    }

    @Test
    void partitionOutlastsARestartAndHidesTheMemberList() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            cluster.partition(Set.of(3));
            cluster.node(1).addNonVotingMember(4, cluster.node(1).name().replaceAll("1$", "4"));
            cluster.kill(3);

            cluster.restart(3); // A starting node fetches the lists of all nodes that it can reach.

            assertEquals(List.of(3), ring(cluster.node(3)));
            assertEquals(Set.of(1, 2, 3), cluster.node(3).status().nodeNames().keySet());

            cluster.heal();

            assertTrue(cluster.node(3).coordinator().isAvailable());
        }
    }

    @Test
    void dataSurvivesTheLossOfAllNodes() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            ClusterNode old = cluster.node(1);
            old.map("prices", Codec.STRING).put("bread", "250");
            assertEquals(1, old.counter("invoices").incrementAndGet());
            cluster.kill(1);
            cluster.kill(2);
            assertFalse(cluster.node(3).coordinator().isAvailable());
            cluster.node(3).close();

            cluster.restart(1);
            assertFalse(cluster.node(1).coordinator().isAvailable());
            cluster.restart(2);
            assertTrue(cluster.node(1).coordinator().isAvailable());
            cluster.restart(3);

            assertNotSame(old, cluster.node(1));
            assertEquals(2, cluster.node(1).counter("invoices").incrementAndGet());
            assertEquals(
                    Optional.of("250"),
                    cluster.node(3).map("prices", Codec.STRING).get("bread"));
        }
    }

    @Test
    void removedMemberDoesNotKeepTheClusterFromSettling() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            cluster.node(1).removeMember(3);

            cluster.stop(2);
            cluster.restart(2);

            assertEquals(List.of(1, 2), ring(cluster.node(2)));
        }
    }

    @Test
    void rejectsImpossibleFaults() {
        LoopbackCluster cluster = Carousel.loopback(1);
        try (cluster) {
            assertThrows(IllegalStateException.class, () -> cluster.restart(1));
            assertThrows(IndexOutOfBoundsException.class, () -> cluster.kill(2));
            assertThrows(IndexOutOfBoundsException.class, () -> cluster.partition(Set.of(0)));
            assertThrows(IllegalArgumentException.class, () -> cluster.partition(Set.of(1), Set.of(1)));
        }
        assertThrows(IllegalStateException.class, () -> cluster.restart(1));
    }

    @Test
    void closeLeavesNoThreadPortOrDirectory() throws Exception {
        List<String> addresses;
        Path data;
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            addresses = cluster.nodes().stream().map(ClusterNode::name).toList();
            data = Path.of(cluster.node(1).context().getProperty("carousel.state"));
            LockHandle held = cluster.node(1).lock("invoices").acquire();
            cluster.kill(1);
            assertFalse(held.isHeld());
            cluster.restart(1);
            cluster.kill(2);
            cluster.partition(Set.of(3));
            assertTrue(Files.isDirectory(data));
        }

        assertFalse(Files.exists(data.getParent()));
        for (String address : addresses) {
            InetSocketAddress socket = LoopbackAddresses.usable(InetAddress.getByName(address), LoopbackNetwork.PORT);
            new DatagramSocket(socket).close();
            new ServerSocket(socket.getPort(), 1, socket.getAddress()).close();
        }
        await(
                "the cluster's threads have exited",
                () -> ClusterNodeTest.remainingThreads().isEmpty());
    }
}
