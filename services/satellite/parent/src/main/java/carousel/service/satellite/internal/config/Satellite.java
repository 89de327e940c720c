package carousel.service.satellite.internal.config;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * A satellite as configured in corosync.conf.
 *
 * @param nodeId its id, which no ring node has
 * @param address the address on which it listens
 * @param parents its preferred parents; empty if it has no preference
 * @param grants its rights in addition to the default rights of every satellite
 */
public record Satellite(int nodeId, String name, InetSocketAddress address, List<Integer> parents, Grants grants)
        implements Comparable<Satellite> {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The cmap prefixes of {@code cmap_read} and {@code cmap_write}. The empty prefix stands for all keys. */
    public record Grants(List<String> read, List<String> write) {
        public static final Grants NONE = new Grants(List.of(), List.of());
    }

    public Satellite(int nodeId, String name, InetSocketAddress address, List<Integer> parents) {
        this(nodeId, name, address, parents, Grants.NONE);
    }

    /**
     * Returns the rendezvous hash of this satellite and a parent. It is not negative, is the same on all nodes, and is
     * higher for a preferred parent than for any other.
     */
    public long weight(int parent) {
        long mixed = (((long) nodeId << Integer.SIZE) + parent) * GOLDEN_RATIO;
        mixed = (mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO;
        return (mixed >>> Integer.SIZE) + (parents.contains(parent) ? 1L << Integer.SIZE : 0);
    }

    public String hostAndPort() {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    @Override
    public int compareTo(Satellite other) {
        return Integer.compare(nodeId, other.nodeId);
    }

    /** Returns the id and the name, for messages. */
    @Override
    public String toString() {
        return Integer.toUnsignedString(nodeId) + " (" + name + ")";
    }
}
