package carousel.metrics.internal;

import static carousel.api.cmap.CmapMap.STATS;

import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Map;

/**
 * The metric rules for the load balancer, which has no counterpart in Corosync. Backend names may contain dots; address
 * and pool names may not.
 */
final class MaglevMetrics {
    private static final double MICROS = 1e6;
    private static final String PREFIX = "stats\\.maglev\\.";
    private static final String NAME = "([\\w-]+)\\.";
    private static final String VIP = PREFIX + "vip\\." + NAME;
    private static final String BACKEND = PREFIX + "backend\\." + NAME + "(.+)\\.";
    private static final String POOL = PREFIX + "pool\\." + NAME;
    private static final String CHECK = PREFIX + "check\\." + NAME + "(.+)\\.";
    private static final String IO = PREFIX + "io\\.";

    static final List<MetricRule> RULES = List.of(
            counter(VIP + "packets", "address_packets", "Packets that went to backends", "address"),
            counter(VIP + "bytes", "address", "Bytes that went to backends, without tunnels", "address")
                    .in(Unit.BYTES, 1),
            counter(
                    VIP + "(new_flows|conn_hit|conn_miss|conn_full|conn_expired|flood_bypass)",
                    "address_flows",
                    "Packets by what was known of their flow",
                    "address",
                    "kind"),
            counter(
                    VIP + "(frag_\\w+|icmp_\\w+|ptb_sent)",
                    "address_unusual",
                    "Fragments and ICMP messages by what became of them",
                    "address",
                    "kind"),
            counter(
                    VIP + "drop\\.(\\w+)",
                    "address_dropped",
                    "Packets that were dropped, by reason",
                    "address",
                    "reason"),
            counter(
                    PREFIX + "drop\\.(\\w+)",
                    "dropped",
                    "Packets that were dropped before their address was known, by reason",
                    "reason"),
            counter(BACKEND + "packets", "backend_packets", "Packets that went to the backend", "pool", "backend"),
            counter(BACKEND + "bytes", "backend", "Bytes that went to the backend, without tunnels", "pool", "backend")
                    .in(Unit.BYTES, 1),
            counter(BACKEND + "new_flows", "backend_flows", "Flows that the backend got", "pool", "backend"),
            counter(
                    BACKEND + "passive_signals",
                    "backend_unreachable",
                    "Routers that said the backend cannot be reached",
                    "pool",
                    "backend"),
            gauge(BACKEND + "active_flows", "backend_known_flows", "Flows that are remembered", "pool", "backend"),
            gauge(BACKEND + "weight", "backend_weight", "Share of new flows", "pool", "backend"),
            gauge(BACKEND + "state", "backend_up", "1 when the backend gets new flows", "pool", "backend")
                    .withStringValues(Map.of("up", 1.0, "draining", 0.0, "down", 0.0)),
            counter(
                    CHECK + "probe_(ok|fail)",
                    "probes",
                    "Answers of backends to this node's health checks",
                    "check",
                    "backend",
                    "result"),
            gauge(CHECK + "probe_rtt_us", "probe", "How long the last good answer took", "check", "backend")
                    .in(Unit.SECONDS, MICROS),
            gauge(POOL + "(min|max)_slots", "pool_slots", "Fewest and most slots of a backend", "pool", "kind"),
            gauge(POOL + "changed_slots_last", "pool_changed_slots", "Slots that the last change moved", "pool"),
            counter(POOL + "rebuilds", "pool_tables", "How often the table was filled", "pool"),
            gauge(POOL + "build_us", "pool_fill", "How long the last filling took", "pool")
                    .in(Unit.SECONDS, MICROS),
            counter(IO + "(rx|tx)_packets", "packets", "Packets of the data planes", "direction"),
            counter(IO + "(rx|tx)_bytes", "traffic", "Bytes of the data planes", "direction")
                    .in(Unit.BYTES, 1),
            counter(
                    IO + "(rx|tx)_errors",
                    "io_errors",
                    "Packets that came too fast, and those that the system did not take",
                    "direction"),
            counter(IO + "batches", "batches", "How often packets were read without a pause between"),
            gauge(PREFIX + "epoch", "epoch", "Changes that the nodes have agreed on"));

    private MaglevMetrics() {}

    private static MetricRule counter(String key, String name, String help, String... labels) {
        return MetricRule.counter(STATS, key, "carousel_maglev_" + name, help, labels);
    }

    private static MetricRule gauge(String key, String name, String help, String... labels) {
        return MetricRule.gauge(STATS, key, "carousel_maglev_" + name, help, labels);
    }
}
