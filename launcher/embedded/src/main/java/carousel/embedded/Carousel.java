package carousel.embedded;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A node of a cluster in this program. It speaks Corosync's protocol: the others may be programs like this one, Carousel's distributions, or Corosync daemons.
 *
 * <pre>{@code
 * try (ClusterNode node = Carousel.join("orders", "10.0.0.1", "10.0.0.2", "10.0.0.3")) {
 *     CpgSession chat = node.cpg().join("chat", listener);
 *     chat.multicast(ByteBuffer.wrap("hello".getBytes(UTF_8)));
 * }
 * }</pre>
 *
 * <p>Several nodes may run in one JVM. A node whose program ends without having closed it leaves its cluster then. What nodes log goes to the
 * program's SLF4J provider.
 */
public final class Carousel {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private Carousel() {}

    /**
     * Joins a cluster, in clear and on UDP port 5405. {@link #cluster} has all other choices.
     *
     * @param cluster its name
     * @param addresses of all members, in any order, the same everywhere. This program is the one whose address this machine has; when it has
     *     several of them, the first that no other program has taken, so that a program may be started several times on one machine
     * @return a node that is in a ring: with the others, as far as they are there
     * @throws IllegalStateException when the node cannot run; the message says why
     * @throws IllegalArgumentException when the addresses are none
     */
    public static ClusterNode join(String cluster, String... addresses) {
        return cluster(cluster).members(addresses).join();
    }

    /** A node to be described: members with ids of their own, several links, a key, settings. */
    public static NodeBuilder cluster(String name) {
        return new NodeBuilder(name);
    }

    /**
     * Runs the node that a configuration has for this machine, found by host name or address as Corosync finds it.
     *
     * @param configuration a {@code corosync.conf}
     * @return as {@link #join(String, String...)}
     * @throws IllegalStateException when the node cannot run; the message says why
     */
    public static ClusterNode join(Path configuration) {
        return ClusterNode.start(null, readable(configuration), new NodeHome(null), PATIENCE, true);
    }

    /**
     * Runs a node of a configuration.
     *
     * @param configuration a {@code corosync.conf}
     * @param node its name or address there
     * @return as {@link #join(String, String...)}
     * @throws IllegalStateException when the node cannot run; the message says why
     */
    public static ClusterNode join(Path configuration, String node) {
        return ClusterNode.start(node, readable(configuration), new NodeHome(null), PATIENCE, true);
    }

    private static Path readable(Path configuration) {
        if (!Files.isReadable(configuration)) {
            throw new IllegalStateException("The configuration " + configuration + " cannot be read: "
                    + (Files.exists(configuration) ? "Permission denied" : "No such file or directory") + ".");
        }
        return configuration.toAbsolutePath();
    }

    /**
     * A whole cluster in this JVM, for tests: on loopback addresses that nobody else uses, also when several tests run at once. To part and to heal one,
     * take {@code carousel.itest.support}.
     *
     * @param nodes 1 to 250; their ids are 1 and up
     * @return when all are in one ring
     * @throws IllegalStateException when one does not start; the others are closed then
     */
    public static LoopbackCluster loopback(int nodes) {
        return LoopbackCluster.start(nodes);
    }
}
