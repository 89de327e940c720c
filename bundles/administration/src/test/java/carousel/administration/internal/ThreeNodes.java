package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.GroupMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that know each other, anew for each test. */
@Timeout(60)
abstract class ThreeNodes {
    @TempDir
    Path directory;

    final FakeGroup group = new FakeGroup();
    final List<String> events = new CopyOnWriteArrayList<>();
    private final Map<Integer, FakeNode> nodes = new ConcurrentHashMap<>();

    @BeforeEach
    void startNodes() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, FakeNode.KEY);
        }
        awaitPeers(3, 3, 3);
    }

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(FakeNode::close);
        group.close();
    }

    void start(int id, String key) throws AdministrationException {
        nodes.put(id, new FakeNode(group, id, key, directory.resolve("node" + id), events));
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
