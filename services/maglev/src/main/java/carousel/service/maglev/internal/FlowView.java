package carousel.service.maglev.internal;

import carousel.api.maglev.Backend;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.text.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Formats the flow, packet and byte counts of each backend. */
record FlowView(ForwardingState state, Map<String, Long> counters) {
    private static final String[] COUNTERS = {"active_flows", "new_flows", "packets", "bytes"};

    long count(Pool pool, Backend backend, String counter) {
        return counters.getOrDefault("backend." + pool.name() + "." + backend.name() + "." + counter, 0L);
    }

    String text() {
        TextTable table = new TextTable("POOL", "BACKEND", "KNOWN", "NEW", "PACKETS", "BYTES");
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            for (Backend backend : pool.backends()) {
                List<Object> cells = new ArrayList<>(List.of(pool.name(), backend.name()));
                Stream.of(COUNTERS).forEach(counter -> cells.add(count(pool, backend, counter)));
                table.row(cells.toArray());
            }
        }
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
