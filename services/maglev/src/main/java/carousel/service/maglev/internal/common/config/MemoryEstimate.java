package carousel.service.maglev.internal.common.config;

import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The heap that a configuration needs while a node changes to it or away from it, when old and new tables exist
 * together. The maps of XDP and nftables are not on the heap.
 */
final class MemoryEstimate {
    /** An entry has 16 bytes. During a resize, a table of half the size exists too. */
    private static final long FLOW_BYTES = 24;

    /** The table of affinities has a quarter of the flow table's entries. */
    private static final long AFFINITY_BYTES = FLOW_BYTES / 4;

    /** A slot has one byte in a pool of up to this many backends, and otherwise four. */
    private static final int MAX_NARROW_BACKENDS = 256;

    /** The temporary arrays for each slot of the table that is being built. */
    private static final long BUILD_BYTES = 9;

    /** The keys with their copies, and the counters, health check and status of a backend or an address. */
    private static final long ENTRY_BYTES = 8 << 10;

    /** The state of a TLS handshake. The checks of all backends can be in flight together. */
    private static final long TLS_BYTES = 24 << 10;

    /** The old and new rules for one backend of one virtual address. */
    private static final long NAT_RULE_BYTES = 2 << 10;

    /** What needs the memory, and how the user reduces it. */
    enum Part {
        FLOWS("Reduce maglev.connections"),
        TABLES("Reduce maglev.table_size, the table_size of pools, or the number of pools"),
        BACKENDS("Remove backends or virtual addresses"),
        FLOATING("Remove floating addresses");

        final String remedy;

        Part(String remedy) {
            this.remedy = remedy;
        }
    }

    private final Map<Part, Long> parts = new EnumMap<>(Part.class);
    private long natSlots;

    MemoryEstimate(MaglevSettings settings) {
        addFlows(settings);
        addPools(settings);
        addAddresses(settings);
        for (FloatingSettings floating : settings.floating()) {
            add(Part.FLOATING, floating.size() * ENTRY_BYTES);
            floating.probes().forEach(probe -> add(Part.FLOATING, ENTRY_BYTES + tlsBytes(probe.check())));
        }
    }

    private void add(Part part, long bytes) {
        parts.merge(part, bytes, Long::sum);
    }

    /** A raised size counts before the first pool needs the table, so that the key which causes an excess is rejected. */
    private void addFlows(MaglevSettings settings) {
        boolean counts = settings.connections() > ConfigurationParser.DEFAULT_CONNECTIONS
                || settings.pools().values().stream().anyMatch(pool -> !pool.usesNat());
        boolean hasAffinity = settings.addresses().stream().anyMatch(address -> address.affinity() != null);
        add(Part.FLOWS, counts ? settings.connections() * (FLOW_BYTES + (hasAffinity ? AFFINITY_BYTES : 0)) : 0);
    }

    private void addPools(MaglevSettings settings) {
        int largest = 0;
        for (PoolSettings pool : settings.pools().values()) {
            int backends = pool.backends().size();
            add(Part.TABLES, 2L * pool.tableSize() * (backends <= MAX_NARROW_BACKENDS ? Byte.BYTES : Integer.BYTES));
            add(Part.BACKENDS, ENTRY_BYTES + backends * (ENTRY_BYTES + tlsBytes(pool.check())));
            largest = Math.max(largest, pool.tableSize());
        }
        add(Part.TABLES, largest * BUILD_BYTES);
    }

    private static long tlsBytes(@Nullable Check check) {
        return check != null && check.type() == Check.Type.HTTPS ? TLS_BYTES : 0;
    }

    private void addAddresses(MaglevSettings settings) {
        Set<List<Object>> natMaps = new HashSet<>();
        for (VirtualAddress address : settings.addresses()) {
            add(Part.BACKENDS, ENTRY_BYTES);
            PoolSettings pool = Objects.requireNonNull(settings.pools().get(address.pool()));
            if (pool.usesNat()) {
                add(Part.BACKENDS, pool.backends().size() * NAT_RULE_BYTES);
                // The addresses of a pool share a map if they hash the same fields.
                if (natMaps.add(
                        List.of(pool.name(), Objects.requireNonNullElse(address.affinity(), address.flowKey())))) {
                    natSlots += Math.min(pool.tableSize(), MaglevTable.MAX_NAT_SLOTS);
                }
            }
        }
    }

    long heapBytes() {
        return parts.values().stream().mapToLong(Long::longValue).sum();
    }

    Part largestPart() {
        return parts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    /** Returns the number of elements in all maps of the nftables table. */
    long natSlots() {
        return natSlots;
    }
}
