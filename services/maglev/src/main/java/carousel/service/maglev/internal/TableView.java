package carousel.service.maglev.internal;

import carousel.service.maglev.internal.reconcile.PoolReport;
import carousel.text.TextTable;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats a summary of the lookup tables. Equal digests on two nodes mean equal tables. */
final class TableView {
    private static final int DIGEST_LENGTH = 16;

    private TableView() {}

    static String text(Map<String, PoolReport> pools) {
        TextTable table = new TextTable("POOL", "SLOTS", "MIN", "MAX", "CHANGED", "REBUILDS", "BUILD_US", "DIGEST");
        pools.forEach((name, pool) -> table.row(
                name,
                pool.size(),
                pool.minSlots(),
                pool.maxSlots(),
                pool.changed(),
                pool.rebuilds(),
                pool.buildMicros(),
                pool.digest().substring(0, DIGEST_LENGTH)));
        return table.toString();
    }

    static Map<String, Object> json(Map<String, PoolReport> pools) {
        Map<String, Object> json = new LinkedHashMap<>();
        pools.forEach((name, pool) -> {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("table_size", pool.size());
            one.put("min_slots", pool.minSlots());
            one.put("max_slots", pool.maxSlots());
            one.put("changed_slots_last", pool.changed());
            one.put("rebuilds", pool.rebuilds());
            one.put("build_us", pool.buildMicros());
            one.put("digest", pool.digest());
            json.put(name, one);
        });
        return json;
    }
}
