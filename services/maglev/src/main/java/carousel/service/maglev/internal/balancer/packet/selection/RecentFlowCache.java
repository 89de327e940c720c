package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.service.maglev.internal.balancer.packet.PacketContext;
import carousel.service.maglev.internal.common.ip.Flow;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache of recent flows, which saves the service lookup and the expensive flow hash for their next
 * packets. It is indexed by a cheap hash without a secret key. An attacker can therefore cause collisions, but each
 * costs only a normal lookup.
 */
final class RecentFlowCache {
    private static final int INDEX_BITS = 13;

    private static final class Entry {
        long sourceHigh;
        long sourceLow;
        long destinationHigh;
        long destinationLow;
        long rest;
        long cacheVersion;
        long hash;

        @Nullable
        VirtualService service;

        /** The flow's backend, or null if this cache slot is empty. */
        @Nullable
        Target target;
    }

    private final Entry[] entries = new Entry[1 << INDEX_BITS];

    RecentFlowCache() {
        Arrays.setAll(entries, i -> new Entry());
    }

    /**
     * Sets the packet's service, hash and target from the cache. Returns false if its flow is not cached, or was cached
     * under another {@code cacheVersion}.
     */
    boolean lookup(PacketContext packet, long cacheVersion) {
        Flow flow = packet.flow;
        long rest = rest(flow);
        Entry entry = entry(flow, rest);
        if (entry.rest != rest
                || entry.sourceLow != flow.sourceLow
                || entry.cacheVersion != cacheVersion
                || entry.destinationLow != flow.destinationLow
                || entry.sourceHigh != flow.sourceHigh
                || entry.destinationHigh != flow.destinationHigh
                || entry.target == null) {
            return false;
        }
        packet.service = entry.service;
        packet.hash = entry.hash;
        packet.target = entry.target;
        return true;
    }

    void store(PacketContext packet, long cacheVersion) {
        Flow flow = packet.flow;
        long rest = rest(flow);
        Entry entry = entry(flow, rest);
        entry.sourceHigh = flow.sourceHigh;
        entry.sourceLow = flow.sourceLow;
        entry.destinationHigh = flow.destinationHigh;
        entry.destinationLow = flow.destinationLow;
        entry.rest = rest;
        entry.cacheVersion = cacheVersion;
        entry.service = packet.service;
        entry.hash = packet.hash;
        entry.target = packet.target;
    }

    void clear() {
        for (Entry entry : entries) {
            entry.service = null;
            entry.target = null;
        }
    }

    /** Packs the flow's IP version, protocol and ports into one long. */
    private static long rest(Flow flow) {
        long kind = ((long) flow.protocol << 1) | (flow.isV6 ? 1 : 0);
        return (kind << Integer.SIZE) | ((long) flow.sourcePort << Short.SIZE) | flow.destinationPort;
    }

    private Entry entry(Flow flow, long rest) {
        long mixed = (Long.rotateLeft(flow.sourceLow, Integer.SIZE) + flow.sourceHigh + rest) * 0x9E37_79B9_7F4A_7C15L;
        return entries[(int) (mixed >>> (Long.SIZE - INDEX_BITS))];
    }
}
