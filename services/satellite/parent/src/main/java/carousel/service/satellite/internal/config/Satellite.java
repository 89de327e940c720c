package carousel.service.satellite.internal.config;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * A satellite as configured in corosync.conf.
 *
 * @param nodeId its id, which no ring node has
 * @param address the address on which it listens
 * @param parents its preferred parents; empty if it has no preference
 * @param cmapRead the cmap prefixes that it may read beyond the default ones. The empty prefix stands for all keys
 */
public record Satellite(
        int nodeId, String name, InetSocketAddress address, List<Integer> parents, List<String> cmapRead)
        implements Comparable<Satellite> {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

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
