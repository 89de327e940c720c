package carousel.embedded;

import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.JdkTimer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Starts a cluster node inside this application. The node uses Corosync's protocol, so its peers can be other embedded
 * nodes, Carousel distributions or Corosync daemons.
 *
 * <pre>{@code
 * try (ClusterNode node = Carousel.start("orders", "10.0.0.1", "10.0.0.2", "10.0.0.3")) {
 *     try (LockHandle held = node.lock("invoices").acquire()) {
 *         archive.write(held.fencingToken(), "invoice " + node.counter("invoices").incrementAndGet());
 *     }
 *     // Keep the node open while the application runs, because the other nodes need a majority.
 * }
 * }</pre>
 *
 * <p>The {@code start} methods block for up to 60 seconds, until the node reaches a majority of the members. The first
 * start of a cluster needs all of them. Use {@link ClusterNode#awaitMembers} to wait for all. A node that is started from
 * a file does not wait for locks and maps, because its peers may be daemons; see {@link ClusterNode#awaitAvailable}.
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

    /**
     * Starts a node without encryption, on UDP port 5405. Use {@link #cluster} for all other options.
     *
     * @param cluster the cluster name
     * @param addresses the IP addresses or host names of all members, in any order; every member must use the same set.
     *     The node takes the address that belongs to this machine. If several do, it takes the first free one, so an
     *     application can be started several times on one machine
     * @throws IllegalStateException if the node cannot start or finds no majority; the message gives the reason
     * @throws IllegalArgumentException if no address is given, or an address is malformed or repeated
     */
    public static ClusterNode start(String cluster, String... addresses) {
        return cluster(cluster).members(addresses).start();
    }

    /**
     * Starts this machine's node from a configuration file. Like Corosync, it finds the node by host name or address.
     *
     * @param configuration the path of a {@code corosync.conf}
     * @throws IllegalStateException if the node cannot start or finds no majority; the message gives the reason
     */
    public static ClusterNode start(Path configuration) {
        Deadline deadline = new Deadline(DEFAULT_TIMEOUT);
        return Majority.await(run(configuration, null, deadline), deadline);
    }

    /**
     * Starts the given node from a configuration file.
     *
     * @param configuration the path of a {@code corosync.conf}
     * @param node the node's name or address in that file
     * @throws IllegalStateException if the node cannot start or finds no majority; the message gives the reason
     */
    public static ClusterNode start(Path configuration, String node) {
        Deadline deadline = new Deadline(DEFAULT_TIMEOUT);
        return Majority.await(run(configuration, node, deadline), deadline);
    }

    /** Returns a builder for a node of the named cluster, to set node ids, several links, a key or other options. */
    public static NodeBuilder cluster(String name) {
        return new NodeBuilder(name);
    }

    /**
     * Starts a node like {@link #start(String, String...)}, but does not wait for other members.
     *
     * @deprecated Use {@link #start(String, String...)}, or {@link NodeBuilder#awaitMajority}.
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static ClusterNode join(String cluster, String... addresses) {
        return cluster(cluster).members(addresses).awaitMajority(false).start();
    }

    /** Starts a node like {@link #start(Path)}, but does not wait for other members. The node may be alone in its ring. */
    public static ClusterNode join(Path configuration) {
        return run(configuration, null, new Deadline(DEFAULT_TIMEOUT));
    }

    /**
     * Starts a node like {@link #start(Path, String)}, but does not wait for other members. The node may be alone in its
     * ring.
     */
    public static ClusterNode join(Path configuration, String node) {
        return run(configuration, node, new Deadline(DEFAULT_TIMEOUT));
    }

    private static ClusterNode run(Path configuration, @Nullable String node, Deadline deadline) {
        return ClusterNode.start(node, readable(configuration), new NodeHome(null), deadline, true);
    }

    private static Path readable(Path configuration) {
        if (!Files.isReadable(configuration)) {
            throw new IllegalStateException("The configuration " + configuration + " cannot be read: "
                    + (Files.exists(configuration) ? "Permission denied" : "No such file or directory") + ".");
        }
        return configuration.toAbsolutePath();
    }

    /**
     * Starts a whole cluster in this JVM for tests, and blocks until all nodes are in one ring and can use locks and maps. The cluster reserves
     * its own loopback addresses, so tests can run in parallel. To simulate partitions, use {@code
     * carousel.itest.support}.
     *
     * @param nodes the number of nodes, 1 to 250; node ids start at 1
     * @throws IllegalArgumentException if the number is out of range
     * @throws IllegalStateException if a node does not start; the other nodes are then closed
     */
    public static LoopbackCluster loopback(int nodes) {
        return LoopbackCluster.start(nodes);
    }
}
