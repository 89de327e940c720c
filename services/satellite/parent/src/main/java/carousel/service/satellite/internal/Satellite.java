package carousel.service.satellite.internal;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * A satellite as corosync.conf names it.
 *
 * @param nodeId its id, which no node of the ring has
 * @param address where it listens
 * @param parents nodes that are to have it if they can; empty when all are alike
 * @param grants what it may do in addition to the defaults of {@link SatelliteRights}
 */
record Satellite(int nodeId, String name, InetSocketAddress address, List<Integer> parents, Grants grants)
        implements Comparable<Satellite> {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The cmap prefixes of {@code cmap_read} and {@code cmap_write}. The empty prefix stands for all keys. */
    record Grants(List<String> read, List<String> write) {
        static final Grants NONE = new Grants(List.of(), List.of());
    }

    /** Creates a satellite without grants. */
    Satellite(int nodeId, String name, InetSocketAddress address, List<Integer> parents) {
        this(nodeId, name, address, parents, Grants.NONE);
    }

    /** A number that looks drawn by chance, is the same on all nodes, and higher for a preferred parent than for any other; not negative. */
    long weight(int parent) {
        long mixed = (((long) nodeId << Integer.SIZE) + parent) * GOLDEN_RATIO;
        mixed = (mixed ^ (mixed >>> Integer.SIZE)) * GOLDEN_RATIO;
        return (mixed >>> Integer.SIZE) + (parents.contains(parent) ? 1L << Integer.SIZE : 0);
    }

    @Override
    public int compareTo(Satellite other) {
        return Integer.compare(nodeId, other.nodeId);
    }

    /** Its id and name for people. */
    @Override
    public String toString() {
        return Integer.toUnsignedString(nodeId) + " (" + name + ")";
    }
}
