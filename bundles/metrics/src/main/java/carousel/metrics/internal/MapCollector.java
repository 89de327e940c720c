package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the stats and icmap maps on each scrape, without caching. Reports nothing while no node is running. */
final class MapCollector implements MultiCollector {
    private final Cmap cmap;

    MapCollector(Cmap cmap) {
        this.cmap = cmap;
    }

    @Override
    public MetricSnapshots collect() {
        CompletableFuture<NavigableMap<String, CmapValue>> statistics = cmap.entries(CmapMap.STATS, "stats.");
        CompletableFuture<NavigableMap<String, CmapValue>> state = cmap.entries(CmapMap.ICMAP, "");
        List<MetricSnapshot> snapshots = new ArrayList<>();
        add(snapshots, CmapMap.STATS, MonitoringQueries.await(statistics, "statistics"));
        add(snapshots, CmapMap.ICMAP, MonitoringQueries.await(state, "map"));
        return new MetricSnapshots(snapshots);
    }

    private static void add(
            List<MetricSnapshot> snapshots, CmapMap map, @Nullable NavigableMap<String, CmapValue> entries) {
        if (entries != null) {
            snapshots.addAll(MetricTable.snapshots(map, entries));
        }
    }
}
