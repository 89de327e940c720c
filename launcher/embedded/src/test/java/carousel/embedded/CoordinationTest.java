package carousel.embedded;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Candidacy;
import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.blocks.GroupRequests;
import carousel.blocks.LeaderListener;
import carousel.blocks.LockHandle;
import carousel.blocks.LockHolder;
import carousel.blocks.NotAppliedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks and maps on real nodes. The module carousel.blocks tests their behaviour under faults. */
@Timeout(240)
@Tag("long")
class CoordinationTest {
    @TempDir
    Path directory;

    private final LoopbackNodes cluster = new LoopbackNodes(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private DistributedMap<String> map(int node) {
        return cluster.node(node).map("map", Codec.STRING);
    }

    @Test
    void computeLosesNoUpdateAndKeepsTheOwner() {
        cluster.start(id -> cluster.inMemory(id, 3), 1, 2, 3);
        map(3).putEphemeral("log", "");

        Stream.of(1, 2, 3)
                .map(id -> LoopbackNodes.inBackground(() -> IntStream.range(0, 30)
                        .forEach(round -> map(id).compute("log", log -> Optional.of(log.orElseThrow() + id)))))
                .toList()
                .forEach(CompletableFuture::join);

        assertEquals(90, map(1).get("log").orElseThrow().length());
        assertThrows(
                NoSuchElementException.class, () -> map(1).compute("new", absent -> Optional.of(absent.orElseThrow())));
        assertEquals(Optional.of("a"), map(1).compute("new", absent -> Optional.of(absent.orElse("a"))));
        assertEquals(Optional.empty(), map(2).compute("new", present -> Optional.empty()));
        cluster.stop(3);
        LoopbackNodes.await(
                "the entry leaves with its owner", () -> map(1).getByPrefix("").isEmpty());
    }

    @Test
    void majorityWorksAfterStartAndKeepsItsDataAcrossARestartOfAll() throws InterruptedException {
        IntFunction<NodeBuilder> builders = id ->
                cluster.builder(id, 3).failureTimeout(Duration.ofSeconds(6)).dataDirectory(directory.resolve("" + id));
        cluster.start(builders, 1, 2, 3);
        cluster.node(3).close(); // Node 2 votes, although its application uses nothing.
        map(1).put("permanent", "1");
        map(1).putEphemeral("ephemeral", "1");
        assertEquals(1, cluster.node(1).counter("orders").incrementAndGet());
        long token = cluster.node(1).lock("a").acquire().fencingToken();
        cluster.node(2).close();
        cluster.node(1).close();
        assertThrows(NotAppliedException.class, () -> map(1).put("late", "1"));

        cluster.start(builders, 1, 2);
        assertEquals(Map.of("permanent", "1"), map(2).getByPrefix(""));
        assertEquals(2, cluster.node(2).counter("orders").incrementAndGet());
        try (LockHandle held = cluster.node(2).lock("a").tryAcquire().orElseThrow()) {
            assertTrue(held.fencingToken() > token);
            assertEquals(
                    Optional.of(new LockHolder(2, held.fencingToken())),
                    cluster.node(1).lock("a").holder());
            assertEquals(Optional.empty(), cluster.node(1).lock("a").tryAcquire(Duration.ofMillis(50)));
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, cluster.node(1).lock("a")::acquire);
        }
        cluster.node(2)
                .lock("a")
                .tryAcquire(Duration.ofSeconds(60))
                .orElseThrow()
                .close();
    }

    @Test
    void growsAndShrinksRingAndVotersTogether() {
        cluster.start(id -> cluster.inMemory(id, 1), 1);
        map(1).put("a", "1");
        cluster.start(id -> cluster.inMemory(id, 2).awaitMajority(false), 2);
        cluster.node(1).addMember(2, cluster.address(2));
        cluster.node(1).addNonVotingMember(3, cluster.address(3));
        cluster.start(id -> cluster.inMemory(id, 3), 3);
        assertEquals(Optional.of("1"), map(3).put("a", "2"));
        assertEquals(List.of(1, 2), cluster.node(3).coordinator().status().voters());
        assertThrows(IllegalArgumentException.class, () -> cluster.node(1).addMember(4, cluster.address(3)));

        cluster.node(3).addMember(3, cluster.address(3));
        cluster.node(1).close();
        cluster.node(2).removeMember(1);
        cluster.node(3).removeMember(1);
        assertEquals(Optional.of("2"), map(2).put("a", "3"));
        assertEquals(List.of(2, 3), cluster.node(2).coordinator().status().voters());
        LoopbackNodes.await(
                "node 3 has the new node list",
                () -> cluster.node(3).status().nodeNames().keySet().equals(Set.of(2, 3)));
    }

    /** The test waits for less than the failure timeout, so the lock cannot pass because of that timeout. */
    @Test
    void removedNodeHandsOverWithoutWaitingForTheFailureTimeout() throws Exception {
        cluster.start(
                id -> cluster.inMemory(id, 3)
                        .failureTimeout(Duration.ofSeconds(60))
                        .revocationTimeout(Duration.ofMinutes(2))
                        .timeout(Duration.ofMinutes(3)),
                1,
                2,
                3);
        LockHandle held = cluster.node(3).lock("a").acquire();
        CompletableFuture<Void> released = held.lost().thenRun(held::close);
        CompletableFuture<Void> elected = new CompletableFuture<>();
        CompletableFuture<Void> revoking = new CompletableFuture<>();
        CompletableFuture<Void> jobsStopped = new CompletableFuture<>();
        cluster.node(3).leaderElection("jobs").join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                elected.complete(null);
            }

            @Override
            public void revoked(LockHandle leadership) {
                revoking.complete(null);
                jobsStopped.join();
            }
        });
        elected.get(40, SECONDS);
        CompletableFuture<Boolean> successorFoundJobsStopped = new CompletableFuture<>();
        Candidacy successor = cluster.node(2)
                .leaderElection("jobs")
                .join(leadership -> successorFoundJobsStopped.complete(jobsStopped.isDone()));
        CompletableFuture<Void> removal =
                LoopbackNodes.inBackground(() -> cluster.node(1).removeMember(3));
        try {
            revoking.get(40, SECONDS);
            map(2).put("a", "0");
            LockHolder leader = cluster.node(2).leaderElection("jobs").leader().orElseThrow();
            assertEquals(3, leader.nodeId());
            assertEquals(List.of(1, 2, 3), cluster.node(2).status().ring().members());
        } finally {
            jobsStopped.complete(null);
        }
        removal.get(40, SECONDS);
        assertTrue(successorFoundJobsStopped.get(40, SECONDS));
        successor.close();
        cluster.node(2)
                .lock("a")
                .tryAcquire(Duration.ofSeconds(40))
                .orElseThrow()
                .close();
        released.get(40, SECONDS);

        cluster.node(1).addMember(3, cluster.address(3));
        cluster.node(3).awaitAvailable(Duration.ofSeconds(40));
        assertEquals(Optional.of("0"), map(3).get("a"));
        cluster.node(3).removeMember(3);
        cluster.node(1).removeMember(1);
        map(2).put("a", "1");
        assertEquals(List.of(2), cluster.node(2).coordinator().status().voters());
        cluster.node(3).close();
        cluster.node(1).close();
    }

    @Test
    void closesOnAnInterruptedThread() {
        IntFunction<NodeBuilder> builders = id -> cluster.builder(id, 1).dataDirectory(directory);
        cluster.start(builders, 1);
        map(1).put("a", "1");
        Thread.currentThread().interrupt();
        try {
            cluster.node(1).close();
        } finally {
            assertTrue(Thread.interrupted());
        }
        cluster.start(builders, 1);
        assertEquals(Optional.of("1"), map(1).get("a"));
    }

    @Test
    void worksWhileTheExecutorAndTheCommonPoolAreBlocked() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
        Semaphore gate = new Semaphore(0);
        try {
            cluster.start(id -> cluster.inMemory(id, 2).executor(executor), 1, 2);
            for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
                ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
            }
            CompletableFuture<String> listenerThread = new CompletableFuture<>();
            CompletableFuture<LockHandle> held = new CompletableFuture<>();
            map(1).watch("key", event -> {
                map(1).put("echo", "from the listener");
                listenerThread.complete(Thread.currentThread().getName());
            });
            map(2).put("key", "1");
            assertEquals("application", listenerThread.get(60, SECONDS));
            cluster.node(1).leaderElection("scheduler").join(leadership -> {
                held.complete(leadership);
                gate.acquireUninterruptibly();
            });
            CompletableFuture<Void> lost = held.get(60, SECONDS).lost();
            assertEquals(Optional.of("from the listener"), map(1).get("echo"));
            assertEquals(
                    1,
                    cluster.node(2)
                            .leaderElection("scheduler")
                            .leader()
                            .orElseThrow()
                            .nodeId());
            assertManyRequestsComplete();
            cluster.node(2).close();
            lost.get(60, SECONDS);
            assertFalse(held.join().isHeld());
        } finally {
            gate.release(Integer.MAX_VALUE);
            executor.shutdown();
        }
    }

    /** Polls, because a thread that waits for a future may run tasks of the common pool. */
    private void assertManyRequestsComplete() {
        try (GroupRequests requests =
                GroupRequests.join(cluster.node(1).cpg(), "requests", (requester, request) -> new byte[1])) {
            var results = Stream.generate(() -> requests.request(ByteBuffer.allocate(1)))
                    .limit(2000)
                    .toList();
            LoopbackNodes.await(
                    "all requests have completed", () -> results.stream().allMatch(CompletableFuture::isDone));
            results.forEach(result -> assertEquals(1, result.join().size()));
        }
    }
}
