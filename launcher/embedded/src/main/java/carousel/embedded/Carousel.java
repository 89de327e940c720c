package carousel.embedded;

import carousel.embedded.internal.JdkTimer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Starts a cluster node inside this application. The node uses Corosync's protocol, so its peers can be other embedded
 * nodes, Carousel distributions or Corosync daemons.
 *
 * <pre>{@code
 * ClusterNode node = Carousel.cluster("orders")
 *         .members("10.0.0.1", "10.0.0.2", "10.0.0.3")
 *         .sharedSecret(Path.of("/etc/orders/authkey"))
 *         .dataDirectory(Path.of("/var/lib/orders"))
 *         .start(); // Keep it open while the application runs, because the other nodes need its vote.
 * try (LockHandle held = node.lock("invoices").acquire()) {
 *     archive.write(held.fencingToken(), "invoice " + node.counter("invoices").incrementAndGet());
 * }
 * }</pre>
 *
 * <p>All methods are thread-safe, and several nodes can run in one JVM. By default, a node that is still open when the
 * JVM exits leaves its cluster in a shutdown hook. Nodes log to the application's SLF4J provider.
 */
public final class Carousel {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    static {
        JdkTimer.start();
    }

    private Carousel() {}

    /** Returns a builder for a node of the named cluster. All members must have the same name. */
    public static NodeBuilder cluster(String name) {
        return new NodeBuilder(name);
    }

    /** Returns a builder for a node that takes its cluster from a {@code corosync.conf}. */
    public static FileNodeBuilder fromFile(Path configuration) {
        return new FileNodeBuilder(configuration);
    }

    /**
     * Starts a whole cluster in this JVM for tests, and blocks until all nodes are in one ring and can use locks and
     * maps. A test can then kill, restart and partition the nodes. The cluster has its own loopback addresses and
     * temporary data directories, so tests can run in parallel.
     *
     * @param nodes the number of nodes, 1 to 250; node ids start at 1
     * @throws IllegalArgumentException if the number is out of range
     * @throws IllegalStateException if a node does not start; the other nodes are then closed
     */
    public static LoopbackCluster loopback(int nodes) {
        return LoopbackCluster.start(nodes);
    }
}
