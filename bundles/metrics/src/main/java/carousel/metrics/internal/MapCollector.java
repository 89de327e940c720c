package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the stats and icmap maps on each scrape, without caching. Reports nothing while no node is running. */
final class MapCollector implements MultiCollector {
    private static final Pattern LISTED_ID = Pattern.compile("nodelist\\.node\\.\\d+\\.nodeid");
    private static final Pattern MEMBER_STATUS = Pattern.compile("runtime\\.members\\.(\\d+)\\.status");
    private static final String CLIENTS = "stats.ipcs.service";
    private static final CmapValue LEFT = CmapValue.of("left");

    /** The sections that have metrics. Clients may store 100,000 keys elsewhere, which a scrape must not read. */
    private static final List<String> SECTIONS = List.of("nodelist.", "quorum.", "runtime.");

    private final Cmap cmap;

    MapCollector(Cmap cmap) {
        this.cmap = cmap;
    }

    @Override
    public MetricSnapshots collect() {
        CompletableFuture<NavigableMap<String, CmapValue>> statistics =
                cmap.entries(CmapMap.STATS, "stats.").thenApply(MapCollector::withoutClients);
        CompletableFuture<NavigableMap<String, CmapValue>> state = CompletableFuture.completedFuture(new TreeMap<>());
        for (String section : SECTIONS) {
            state = state.thenCombine(cmap.entries(CmapMap.ICMAP, section), (all, more) -> {
                all.putAll(more);
                return all;
            });
        }
        List<MetricSnapshot> snapshots = new ArrayList<>();
        add(snapshots, CmapMap.STATS, MonitoringQueries.await(statistics, "statistics"));
        NavigableMap<String, CmapValue> entries = MonitoringQueries.await(state, "map");
        add(snapshots, CmapMap.ICMAP, entries == null ? null : withoutRemovedNodes(entries));
        return new MetricSnapshots(snapshots);
    }

    /** Omits the counters of each C client, which have no metrics, so that the rules need not be matched with them. */
    private static NavigableMap<String, CmapValue> withoutClients(NavigableMap<String, CmapValue> statistics) {
        NavigableMap<String, CmapValue> remaining = new TreeMap<>(statistics.headMap(CLIENTS));
        remaining.putAll(statistics.tailMap(CLIENTS + Character.MAX_VALUE));
        return remaining;
    }

    /**
     * Omits the member keys of nodes that have left both the ring and the nodelist. The map keeps those keys, as
     * Corosync's does, so a removed node would look like a failed one until this node restarts.
     */
    private static NavigableMap<String, CmapValue> withoutRemovedNodes(NavigableMap<String, CmapValue> entries) {
        Set<String> listedIds = new HashSet<>();
        Set<String> leftIds = new HashSet<>();
        entries.forEach((key, value) -> {
            Matcher status = MEMBER_STATUS.matcher(key);
            if (status.matches() && value.equals(LEFT)) {
                leftIds.add(status.group(1));
            } else if (LISTED_ID.matcher(key).matches()) {
                listedIds.add(value.toString());
            }
        });
        if (listedIds.isEmpty()) {
            return entries; // a multicast ring needs no nodelist
        }
        leftIds.removeAll(listedIds);
        NavigableMap<String, CmapValue> remaining = new TreeMap<>(entries);
        leftIds.forEach(id -> remaining.keySet().removeIf(key -> key.startsWith("runtime.members." + id + ".")));
        return remaining;
    }

    private static void add(
            List<MetricSnapshot> snapshots, CmapMap map, @Nullable NavigableMap<String, CmapValue> entries) {
        if (entries != null) {
            snapshots.addAll(MetricTable.snapshots(map, entries));
        }
    }
}
