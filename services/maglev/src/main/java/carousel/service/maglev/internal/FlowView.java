package carousel.service.maglev.internal;

import carousel.api.maglev.Backend;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.text.TextTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Formats the flow, packet and byte counts of each backend. */
record FlowView(ForwardingState state, Map<String, Long> counters) {
    private static final String[] COUNTERS = {"active_flows", "new_flows", "packets", "bytes"};

    private long count(Pool pool, Backend backend, String counter) {
        return counters.getOrDefault("backend." + pool.name() + "." + backend.name() + "." + counter, 0L);
    }

    String text() {
        TextTable table = new TextTable("POOL", "BACKEND", "KNOWN", "NEW", "PACKETS", "BYTES");
        new TreeMap<>(state.pools())
                .values()
                .forEach(pool -> pool.backends().forEach(backend -> {
                    Object[] cells = new Object[2 + COUNTERS.length];
                    cells[0] = pool.name();
                    cells[1] = backend.name();
                    for (int i = 0; i < COUNTERS.length; i++) {
                        cells[2 + i] = count(pool, backend, COUNTERS[i]);
                    }
                    table.row(cells);
                }));
        return table.toString();
    }

    Map<String, Object> json() {
        Map<String, Object> pools = new TreeMap<>();
        state.pools().values().forEach(pool -> {
            Map<String, Object> backends = new LinkedHashMap<>();
            pool.backends().forEach(backend -> {
                Map<String, Object> one = new LinkedHashMap<>();
                for (String counter : COUNTERS) {
                    one.put(counter, count(pool, backend, counter));
                }
                backends.put(backend.name(), one);
            });
            pools.put(pool.name(), backends);
        });
        return pools;
    }
}
