package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts three nodes that have authenticated each other. Nodes 4 and 5 are in the ring but have no vote, and run nothing
 * unless a test starts them. The nodes have real threads, so a seed does not fix the whole schedule.
 */
abstract class ThreeNodes {
    record Sent(GroupMember sender, ByteBuffer bytes) {}

    @TempDir
    Path directory;

    SimulatedGroup group;
    Random random;

    /** Runs on the group's thread before each of its steps. */
    volatile Runnable beforeStep = () -> {};

    final List<Sent> recorded = new CopyOnWriteArrayList<>();
    private final List<Throwable> listenerFailures = new CopyOnWriteArrayList<>();
    private final ExecutorService groupThread = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy());
    final List<String> events = new CopyOnWriteArrayList<>();
    private final Map<Integer, FakeNode> nodes = new ConcurrentHashMap<>();

    @BeforeEach
    void startNodes(TestInfo test) throws Exception {
        long seed = test.getDisplayName().hashCode();
        random = new Random(seed);
        group = new SimulatedGroup(seed, 5);
        group.onSend((sender, bytes) -> recorded.add(new Sent(sender, bytes)));
        group.runOn(step -> groupThread.execute(() -> {
            try {
                beforeStep.run();
                step.run();
            } catch (RuntimeException e) {
                listenerFailures.add(e);
            }
        }));
        for (int id = 1; id <= 3; id++) {
            start(id, FakeNode.KEY);
        }
        awaitPeers(3, 3, 3);
    }

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(FakeNode::close);
        groupThread.shutdown();
        assertEquals(List.of(), listenerFailures);
    }

    void isolate(int id) {
        group.partition(Set.of(id));
    }

    /** Ends a node's session, and returns the task with which it rejoins. */
    Runnable endSession(int id) {
        CompletableFuture<Runnable> rejoin = new CompletableFuture<>();
        node(id).rejoins = rejoin::complete;
        group.endSessions(id, "it fell behind");
        return rejoin.join();
    }

    void start(int id, String key) throws AdministrationException {
        start(id, key, 256 << 20);
    }

    void start(int id, String key, long heapBytes) throws AdministrationException {
        nodes.put(id, new FakeNode(group, id, key, directory.resolve("node" + id), events, heapBytes));
    }

    void restart(int id) throws AdministrationException {
        node(id).close();
        start(id, FakeNode.KEY);
    }

    FakeNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    <T> List<T> ofEach(Function<FakeNode, T> property) {
        return new TreeMap<>(nodes).values().stream().map(property).toList();
    }

    void awaitPeers(Integer... counts) throws InterruptedException {
        await(List.of(counts), node -> node.peers.all().size());
    }

    <T> void await(List<T> expected, Function<FakeNode, T> property) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        List<T> found = ofEach(property);
        while (!expected.equals(found) && System.nanoTime() < endNanos) {
            Thread.sleep(2);
            found = ofEach(property);
        }
        assertEquals(expected, found);
    }

    static List<String> problems(Map<GroupMember, PeerReply> replies) {
        return replies.values().stream().map(PeerReply::problem).toList();
    }

    static <T> Future<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
