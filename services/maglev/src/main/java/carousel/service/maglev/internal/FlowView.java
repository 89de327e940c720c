package carousel.service.maglev.internal;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.text.TextTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Formats the flow, packet and byte counts of each backend. */
record FlowView(ForwardingState state, Map<String, Long> counters) {
    record Counts(long activeFlows, long newFlows, long packets, long bytes) {}

    Counts of(Pool pool, Backend backend) {
        String prefix = "backend." + pool.name() + "." + backend.name() + ".";
        return new Counts(
                count(prefix + "active_flows"),
                count(prefix + "new_flows"),
                count(prefix + "packets"),
                count(prefix + "bytes"));
    }

    private long count(String key) {
        return counters.getOrDefault(key, 0L);
    }

    String text() {
        TextTable table = new TextTable("POOL", "BACKEND", "KNOWN", "NEW", "PACKETS", "BYTES");
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            for (Backend backend : pool.backends()) {
                Counts counts = of(pool, backend);
                table.row(
                        pool.name(),
                        backend.name(),
                        counts.activeFlows(),
                        counts.newFlows(),
                        counts.packets(),
                        counts.bytes());
            }
        }
        return table.toString();
    }

    /** Returns the counts by pool and backend. */
    Map<String, Map<String, Counts>> json() {
        Map<String, Map<String, Counts>> pools = new TreeMap<>();
        for (Pool pool : state.pools().values()) {
            Map<String, Counts> backends = new LinkedHashMap<>();
            pool.backends().forEach(backend -> backends.put(backend.name(), of(pool, backend)));
            pools.put(pool.name(), backends);
        }
        return pools;
    }
}
