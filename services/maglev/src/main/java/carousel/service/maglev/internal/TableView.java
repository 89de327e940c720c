package carousel.service.maglev.internal;

import carousel.service.maglev.internal.common.reconcile.PoolReport;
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

    record TableJson(
            int tableSize,
            int minSlots,
            int maxSlots,
            int changedSlotsLast,
            long rebuilds,
            long buildUs,
            String digest) {}

    static Map<String, TableJson> json(Map<String, PoolReport> pools) {
        Map<String, TableJson> json = new LinkedHashMap<>();
        pools.forEach((name, pool) -> json.put(
                name,
                new TableJson(
                        pool.size(),
                        pool.minSlots(),
                        pool.maxSlots(),
                        pool.changed(),
                        pool.rebuilds(),
                        pool.buildMicros(),
                        pool.digest())));
        return json;
    }
}
