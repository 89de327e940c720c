package carousel.sample.java;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Candidacy;
import carousel.blocks.Codec;
import carousel.blocks.LockHandle;
import carousel.blocks.ReplicatedState;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.LoopbackCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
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
    void guestBookSurvivesARestartOfAllMembers() throws Exception {
        for (int run = 1; run <= 2; run++) {
            List<GuestBook> books = new ArrayList<>();
            List<ReplicatedState> states = new ArrayList<>();
            for (ClusterNode node : cluster.nodes()) {
                GuestBook book = new GuestBook();
                books.add(book);
                states.add(ReplicatedState.join(node.cpg(), "guests", 3, book));
            }
            states.get(run).ready().get(30, TimeUnit.SECONDS);
            states.get(run).submit(UTF_8.encode("run " + run)).get(30, TimeUnit.SECONDS);
            String expected = run == 1 ? "run 1\n" : "run 1\nrun 2\n";
            for (GuestBook book : books) {
                await("all lines", () -> book.lines().equals(expected));
            }
            if (run == 1) {
                List.of(1, 2, 3).forEach(cluster::stop);
                List.of(1, 2, 3).forEach(cluster::restart);
            }
        }
    }

    private static boolean haveEachShardOnce(List<Shards> members) {
        List<Integer> owned = members.stream().flatMap(member -> member.owned().stream()).sorted().toList();
        return owned.equals(IntStream.range(0, Shards.COUNT).boxed().toList())
                && members.stream().noneMatch(member -> member.owned().isEmpty());
    }

    @Test
    void shardsFollowTheLiveMembers() throws InterruptedException {
        List<Shards> members = new ArrayList<>(cluster.nodes().stream().map(Shards::join).toList());
        await("three members share the work", () -> haveEachShardOnce(members));
        Set<Integer> before = members.get(0).owned();

        cluster.kill(3);
        await("two members share the work", () -> haveEachShardOnce(members.subList(0, 2)));
        assertTrue(members.get(0).owned().containsAll(before));

        cluster.restart(3);
        members.set(2, Shards.join(cluster.node(3)));
        await("three members share the work again", () -> haveEachShardOnce(members));
        assertEquals(before, members.get(0).owned());
    }

    @Test
    void concurrentPriceIncreasesAreNotLost() throws Exception {
        CompletableFuture.allOf(cluster.nodes().stream()
                        .map(node -> CompletableFuture.runAsync(
                                () -> {
                                    for (int i = 0; i < 20; i++) {
                                        Prices.raise(node.map("prices", Codec.LONG), "bread", 1);
                                    }
                                },
                                task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .get(60, TimeUnit.SECONDS);
        for (ClusterNode node : cluster.nodes()) {
            assertEquals(Optional.of(60L), node.map("prices", Codec.LONG).get("bread"));
        }
    }

    @Test
    void archiveRejectsFormerLockHolder() throws Exception {
        Invoices.Archive archive = new Invoices.Archive();
        Invoices.writeInvoice(cluster.node(3), archive);
        LockHandle former = cluster.node(1).lock("invoices").acquire();
        assertEquals(Optional.empty(), cluster.node(2).lock("invoices").tryAcquire());
        cluster.node(1).close(); // The holder leaves, and later writes with its old token.
        Invoices.writeInvoice(cluster.node(2), archive);
        assertThrows(IllegalStateException.class, () -> archive.write(former.fencingToken(), "late"));
        assertEquals(List.of("invoice 1", "invoice 2"), archive.invoices());
        former.lost().get(30, TimeUnit.SECONDS);
    }

    @Test
    void nextCandidateLeadsWhileThereIsAMajority() throws InterruptedException {
        Candidacy first = Leader.join(cluster.node(1));
        await("node 1 leads", first::isLeader);
        Candidacy second = Leader.join(cluster.node(2));
        CashDesk desk = new CashDesk(cluster.node(2));
        await("the desk opens", desk::isOpen);
        assertFalse(second.isLeader());
        cluster.node(1).close();
        await("node 2 leads", second::isLeader);
        cluster.node(3).close();
        await("node 2 steps down and the desk closes", () -> !second.isLeader() && !desk.isOpen());
    }
}
