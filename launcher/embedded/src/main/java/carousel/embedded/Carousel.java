package carousel.embedded;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Starts a cluster node inside this application. The node uses Corosync's protocol, so its peers can be other embedded
 * nodes, Carousel distributions or Corosync daemons.
 *
 * <pre>{@code
 * try (ClusterNode node = Carousel.join("orders", "10.0.0.1", "10.0.0.2", "10.0.0.3")) {
 *     node.awaitMembers(3); // Waits for the nodes. The listener learns when their sessions join the group.
 *     CpgSession chat = node.cpg().join("chat", listener);
 *     chat.multicast(ByteBuffer.wrap("hello".getBytes(UTF_8)));
 *     // Keep the node open for as long as it should send and receive.
 * }
 * }</pre>
 *
 * <p>The {@code join} methods block for up to 60 seconds, until the node is in a ring. That first ring often contains
 * only this node; use {@link ClusterNode#awaitMembers} to wait for the others.
 *
 * <p>All methods are thread-safe, and several nodes can run in one JVM. By default, a node that is still open when the
 * JVM exits leaves its cluster in a shutdown hook. Nodes log to the application's SLF4J provider.
 */
public final class Carousel {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private Carousel() {}

    /**
     * Joins a cluster without encryption, on UDP port 5405. Use {@link #cluster} for all other options.
     *
     * @param cluster the cluster name
     * @param addresses the addresses of all members, in any order; every member must use the same set. The node takes
     *     the address that belongs to this machine. If several do, it takes the first free one, so an application can
     *     be started several times on one machine. See {@link NodeBuilder#members} for the limits of host names
     * @return the running node, which may still be alone in its ring
     * @throws IllegalStateException if the node cannot start; the message gives the reason
     * @throws IllegalArgumentException if no address is given, or an address is malformed or repeated
     */
    public static ClusterNode join(String cluster, String... addresses) {
        return cluster(cluster).members(addresses).join();
    }

    /** Returns a builder for a node of the named cluster, to set node ids, several links, a key or other options. */
    public static NodeBuilder cluster(String name) {
        return new NodeBuilder(name);
    }

    /**
     * Starts this machine's node from a configuration file. Like Corosync, it finds the node by host name or address.
     *
     * @param configuration the path of a {@code corosync.conf}
     * @return the running node, which may still be alone in its ring
     * @throws IllegalStateException if the node cannot start; the message gives the reason
     */
    public static ClusterNode join(Path configuration) {
        return ClusterNode.start(null, readable(configuration), new NodeHome(null), DEFAULT_TIMEOUT, true);
    }

    /**
     * Starts the given node from a configuration file.
     *
     * @param configuration the path of a {@code corosync.conf}
     * @param node the node's name or address in that file
     * @return the running node, which may still be alone in its ring
     * @throws IllegalStateException if the node cannot start; the message gives the reason
     */
    public static ClusterNode join(Path configuration, String node) {
        return ClusterNode.start(node, readable(configuration), new NodeHome(null), DEFAULT_TIMEOUT, true);
    }

    private static Path readable(Path configuration) {
        if (!Files.isReadable(configuration)) {
            throw new IllegalStateException("The configuration " + configuration + " cannot be read: "
                    + (Files.exists(configuration) ? "Permission denied" : "No such file or directory") + ".");
        }
        return configuration.toAbsolutePath();
    }

    /**
     * Starts a whole cluster in this JVM for tests, and blocks until all nodes are in one ring. The cluster reserves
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
