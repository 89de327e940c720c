package carousel.service.maglev.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.PoolReport;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Publishes the load balancer's counters in the statistics map. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class MaglevStatistics implements StatisticsSource {
    private static final String PREFIX = "stats.maglev.";

    private final Installer installer;
    private final MaglevService service;

    @Activate
    public MaglevStatistics(@Reference MaglevComponent maglev) {
        this(maglev.installer(), maglev.service());
    }

    MaglevStatistics(Installer installer, MaglevService service) {
        this.installer = installer;
        this.service = service;
    }

    @Override
    public String prefix() {
        return PREFIX;
    }

    /** Returns the counters, or an empty map if this node serves no virtual address. */
    @Override
    public CompletionStage<Map<String, CmapValue>> read() {
        ForwardingState state = installer.current();
        if (state == null || state.addresses().isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Map<String, CmapValue> values = new HashMap<>();
        installer.counters().forEach((name, count) -> values.put(PREFIX + name, CmapValue.unsigned64(count)));
        values.put(PREFIX + "epoch", CmapValue.unsigned64(state.epoch()));
        installer.pools().forEach((name, pool) -> put(values, PREFIX + "pool." + name + ".", pool));
        return service.report().thenApply(report -> {
            report.probes().forEach((check, results) -> {
                String prefix = PREFIX + "check." + check.replace(' ', '.') + ".";
                values.put(prefix + "probe_ok", CmapValue.unsigned64(results.successes()));
                values.put(prefix + "probe_fail", CmapValue.unsigned64(results.failures()));
                values.put(prefix + "probe_rtt_us", CmapValue.unsigned64(results.lastMicros()));
            });
            for (Pool pool : state.pools().values()) {
                for (Backend backend : pool.backends()) {
                    String prefix = PREFIX + "backend." + pool.name() + "." + backend.name() + ".";
                    values.put(prefix + "state", CmapValue.of(StateView.text(backend.state())));
                    Integer weight = report.weights().get(pool.name() + "/" + backend.name());
                    if (weight != null) {
                        values.put(prefix + "weight", CmapValue.unsigned32(weight));
                    }
                }
            }
            return values;
        });
    }

    private static void put(Map<String, CmapValue> values, String prefix, PoolReport pool) {
        values.put(prefix + "table_size", CmapValue.unsigned32(pool.size()));
        values.put(prefix + "min_slots", CmapValue.unsigned32(pool.minSlots()));
        values.put(prefix + "max_slots", CmapValue.unsigned32(pool.maxSlots()));
        values.put(prefix + "changed_slots_last", CmapValue.unsigned32(pool.changed()));
        values.put(prefix + "rebuilds", CmapValue.unsigned64(pool.rebuilds()));
        values.put(prefix + "build_us", CmapValue.unsigned64(pool.buildMicros()));
        values.put(prefix + "digest", CmapValue.of(pool.digest()));
    }

    /** Does nothing: the counters of a data plane cannot be reset. */
    @Override
    public CompletionStage<Void> clear() {
        return CompletableFuture.completedFuture(null);
    }
}
