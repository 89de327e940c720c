package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/** Starts, stops and restarts the nodes of one test, each with its own builder. */
final class LoopbackNodes implements AutoCloseable {
    private final LoopbackNetwork network;
    private final Map<Integer, ClusterNode> nodes = new ConcurrentHashMap<>();

    LoopbackNodes(int maxNodes) {
        try {
            network = LoopbackNetwork.reserve(maxNodes, 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address(int id) {
        return network.address(id, 0).getHostAddress();
    }

    /** Returns a builder for one of the members 1 to {@code size}. A busy machine does not cause a failure. */
    NodeBuilder builder(int id, int size) {
        NodeBuilder builder = Carousel.cluster("test")
                .localAddress(address(id))
                .links(LoopbackNetwork.LINK_KEYS)
                .failureTimeout(Duration.ofSeconds(20));
        for (int member = 1; member <= size; member++) {
            builder.member(member, address(member));
        }
        return builder;
    }

    NodeBuilder inMemory(int id, int size) {
        return builder(id, size).inMemory();
    }

    /** Starts nodes concurrently, because they wait for each other. */
    void start(IntFunction<NodeBuilder> builders, int... ids) {
        List<CompletableFuture<Void>> starts = Arrays.stream(ids)
                .mapToObj(id ->
                        inBackground(() -> nodes.put(id, builders.apply(id).start())))
                .toList();
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).join();
    }

    static CompletableFuture<Void> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    void stop(int... ids) {
        Arrays.stream(ids).forEach(id -> node(id).close());
    }

    ClusterNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    static void await(String description, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, "Timed out waiting until " + description);
            assertFalse(Thread.currentThread().isInterrupted(), "Interrupted while waiting until " + description);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(ClusterNode::close);
        network.close();
    }
}
