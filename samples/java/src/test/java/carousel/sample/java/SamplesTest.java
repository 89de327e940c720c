package carousel.sample.java;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.ClusterLock;
import carousel.blocks.ReplicatedMap;
import carousel.blocks.ReplicatedState;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.LoopbackCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the samples on a cluster of three nodes in this JVM. */
@Timeout(120)
class SamplesTest {
    private LoopbackCluster cluster;

    @BeforeEach
    void start() {
        cluster = Carousel.loopback(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - endNanos < 0, "timed out waiting for: " + what);
            Thread.sleep(10);
        }
    }

    @Test
    void lateJoinerReadsWholeGuestBook() throws Exception {
        List<GuestBook> books = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            GuestBook book = new GuestBook();
            books.add(book);
            ReplicatedState state = ReplicatedState.join(node.cpg(), "guests", 3, book);
            if (node.id() > 1) { // Two members are a majority.
                state.ready().get(30, TimeUnit.SECONDS);
                state.submit(UTF_8.encode("node " + node.id())).get(30, TimeUnit.SECONDS);
            }
        }
        for (GuestBook book : books) {
            await("all lines", () -> book.lines().equals("node 2\nnode 3\n"));
        }
    }

    @Test
    void concurrentPriceIncreasesAreNotLost() throws Exception {
        List<ReplicatedMap> maps = cluster.nodes().stream()
                .map(node -> ReplicatedMap.join(node.cpg(), "prices", 3))
                .toList();
        CompletableFuture.allOf(maps.stream()
                        .map(map -> map.ready().thenRunAsync(() -> {
                            for (int i = 0; i < 50; i++) {
                                Prices.raise(map, "bread", 1);
                            }
                        }))
                        .toArray(CompletableFuture[]::new))
                .get(60, TimeUnit.SECONDS);
        for (ReplicatedMap map : maps) {
            await("150 cents", () -> map.get("bread").equals(Optional.of("150")));
        }
    }

    @Test
    void archiveRejectsFormerLockHolder() throws Exception {
        Invoices.Archive archive = new Invoices.Archive();
        ClusterLock one = ClusterLock.join(cluster.node(1).cpg(), "invoices", 3);
        ClusterLock two = ClusterLock.join(cluster.node(2).cpg(), "invoices", 3);
        ClusterLock.join(cluster.node(3).cpg(), "invoices", 3); // This member keeps a majority after node 1 has left.
        ClusterLock.Holding first = one.acquire().get(30, TimeUnit.SECONDS);
        archive.write(first.token(), "first");
        CompletableFuture<ClusterLock.Holding> next = two.acquire();
        assertFalse(next.isDone());
        cluster.node(1).close(); // The holder leaves, and later writes with its old token.
        archive.write(next.get(30, TimeUnit.SECONDS).token(), "second");
        assertThrows(IllegalStateException.class, () -> archive.write(first.token(), "late"));
        assertEquals(List.of("first", "second"), archive.invoices());
        first.lost().get(30, TimeUnit.SECONDS);
    }

    @Test
    void lowestMemberLeadsOnlyWhileQuorate() throws InterruptedException {
        List<Leader> all =
                cluster.nodes().stream().map(node -> new Leader(node, "bridge")).toList();
        CashDesk desk = new CashDesk(cluster.node(3));
        await("node 1 leads", () -> all.get(0).isLeader());
        await("alone", () -> !all.get(1).isLeader() && !all.get(2).isLeader() && desk.isOpen());
        cluster.node(1).close();
        await("node 2 leads", () -> all.get(1).isLeader());
        cluster.node(2).close();
        await("the desk closes", () -> !desk.isOpen());
        assertFalse(all.get(2).isLeader());
    }
}
