package carousel.metrics.internal;

import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Map;

/**
 * The rules that convert the load balancer's statistics keys to metrics, for which Corosync has no equivalent. In these
 * keys, backend names may contain dots, but the names of virtual addresses and pools may not.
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
            counter(VIP + "packets", "address_packets", "Packets forwarded to backends", "address"),
            counter(VIP + "bytes", "address", "Bytes forwarded to backends, before encapsulation", "address")
                    .in(Unit.BYTES, 1),
            counter(
                    VIP + "(new_flows|conn_hit|conn_miss|conn_full|conn_expired|flood_bypass)",
                    "address_flows",
                    "Flow table lookups and events, by kind",
                    "address",
                    "kind"),
            counter(
                    VIP + "(frag_\\w+|icmp_\\w+|ptb_sent)",
                    "address_unusual",
                    "IP fragments and ICMP messages, by how the balancer handled them",
                    "address",
                    "kind"),
            counter(VIP + "drop\\.(\\w+)", "address_dropped", "Dropped packets, by reason", "address", "reason"),
            counter(
                    PREFIX + "drop\\.(\\w+)",
                    "dropped",
                    "Packets dropped before they were matched to a virtual address",
                    "reason"),
            counter(BACKEND + "packets", "backend_packets", "Packets forwarded to the backend", "pool", "backend"),
            counter(
                            BACKEND + "bytes",
                            "backend",
                            "Bytes forwarded to the backend, before encapsulation",
                            "pool",
                            "backend")
                    .in(Unit.BYTES, 1),
            counter(BACKEND + "new_flows", "backend_flows", "New flows assigned to the backend", "pool", "backend"),
            counter(
                    BACKEND + "passive_signals",
                    "backend_unreachable",
                    "ICMP errors that reported the backend as unreachable",
                    "pool",
                    "backend"),
            gauge(
                    BACKEND + "active_flows",
                    "backend_known_flows",
                    "Flows to the backend in the flow table",
                    "pool",
                    "backend"),
            gauge(BACKEND + "weight", "backend_weight", "Relative share of new flows", "pool", "backend"),
            gauge(BACKEND + "state", "backend_up", "1 if the backend receives new flows", "pool", "backend")
                    .withStringValues(Map.of("up", 1.0, "draining", 0.0, "down", 0.0)),
            counter(
                    CHECK + "probe_(ok|fail)",
                    "probes",
                    "Health checks by this node, by result",
                    "check",
                    "backend",
                    "result"),
            gauge(CHECK + "probe_rtt_us", "probe", "Duration of the last successful health check", "check", "backend")
                    .in(Unit.SECONDS, MICROS),
            gauge(
                    POOL + "(min|max)_slots",
                    "pool_slots",
                    "Minimum and maximum number of lookup table slots per backend",
                    "pool",
                    "kind"),
            gauge(
                    POOL + "changed_slots_last",
                    "pool_changed_slots",
                    "Lookup table slots reassigned by the last change",
                    "pool"),
            counter(POOL + "rebuilds", "pool_tables", "Rebuilds of the lookup table", "pool"),
            gauge(POOL + "build_us", "pool_fill", "Duration of the last lookup table rebuild", "pool")
                    .in(Unit.SECONDS, MICROS),
            counter(IO + "(rx|tx)_packets", "packets", "Packets received and sent by the data planes", "direction"),
            counter(IO + "(rx|tx)_bytes", "traffic", "Bytes received and sent by the data planes", "direction")
                    .in(Unit.BYTES, 1),
            counter(
                    IO + "(rx|tx)_errors",
                    "io_errors",
                    "Packets lost to receive overruns or send failures",
                    "direction"),
            counter(IO + "batches", "batches", "Batches of packets read"),
            gauge(PREFIX + "epoch", "epoch", "Version of the load balancers' shared state; rises with each change"));

    private MaglevMetrics() {}

    private static MetricRule counter(String key, String name, String help, String... labels) {
        return MetricRule.counter(key, "carousel_maglev_" + name, help, labels);
    }

    private static MetricRule gauge(String key, String name, String help, String... labels) {
        return MetricRule.gauge(key, "carousel_maglev_" + name, help, labels);
    }
}
