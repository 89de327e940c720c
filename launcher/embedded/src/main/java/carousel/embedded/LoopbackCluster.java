package carousel.embedded;

import carousel.api.process.ThreadPools;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** A whole cluster in this JVM, for tests. Created by {@link Carousel#loopback}. Thread-safe. */
public final class LoopbackCluster implements AutoCloseable {
    private final LoopbackNetwork network;
    private final List<ClusterNode> nodes = new ArrayList<>();

    private LoopbackCluster(LoopbackNetwork network) {
        this.network = network;
    }

    static LoopbackCluster start(int size) {
        if (size < 1 || size > LoopbackNetwork.MAX_NODE_ID) {
            throw new IllegalArgumentException(
                    "The cluster has " + size + " nodes, expected 1 to " + LoopbackNetwork.MAX_NODE_ID + ".");
        }
        LoopbackCluster cluster;
        try {
            cluster = new LoopbackCluster(LoopbackNetwork.reserve(size, 1));
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        boolean started = false;
        try {
            cluster.startAll(size);
            cluster.nodes.forEach(node -> node.awaitMembers(size));
            cluster.nodes.forEach(node -> node.awaitAvailable(Carousel.DEFAULT_TIMEOUT));
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    /** Starts the nodes concurrently, because they wait for each other. */
    private void startAll(int size) {
        String[] addresses = IntStream.rangeClosed(1, size)
                .mapToObj(id -> network.address(id, 0).getHostAddress())
                .toArray(String[]::new);
        ExecutorService starters = ThreadPools.cached("carousel-start");
        try {
            List<Future<ClusterNode>> starts = new ArrayList<>();
            for (String address : addresses) {
                NodeBuilder builder = Carousel.cluster("loopback")
                        .members(addresses)
                        .localAddress(address)
                        .inMemory()
                        .links(LoopbackNetwork.LINK_KEYS)
                        .failureTimeout(Duration.ofSeconds(1))
                        .awaitMajority(false);
                starts.add(starters.submit(() -> builder.start()));
            }
            IllegalStateException failure = null;
            for (Future<ClusterNode> start : starts) {
                try {
                    nodes.add(start.get());
                } catch (ExecutionException e) {
                    failure = new IllegalStateException("A node failed to start: " + e.getCause(), e);
                }
            }
            if (failure != null) {
                throw failure;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting the nodes.", e);
        } finally {
            starters.shutdown();
        }
    }

    /** Returns all nodes, ordered by id. */
    public List<ClusterNode> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns the node with the given id.
     *
     * @param id the node id, starting at 1
     * @throws IndexOutOfBoundsException if there is no such node
     */
    public ClusterNode node(int id) {
        return nodes.get(id - 1);
    }

    /**
     * Closes all nodes that are still open and releases the addresses. Blocks until the nodes have stopped.
     *
     * @throws IllegalStateException if a node does not stop; the others are still closed
     */
    @Override
    public void close() {
        IllegalStateException failure = null;
        for (ClusterNode node : nodes) {
            try {
                node.close();
            } catch (IllegalStateException e) {
                failure = e;
            }
        }
        network.close();
        if (failure != null) {
            throw failure;
        }
    }
}
