package carousel.metrics.internal;

import static carousel.metrics.internal.MetricRule.counter;
import static carousel.metrics.internal.MetricRule.gauge;

import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.CmapValue.DecimalValue;
import carousel.api.cmap.CmapValue.IntegerValue;
import carousel.api.cmap.CmapValue.StringValue;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table that maps keys to metrics (services reference 5.4, 5.5). It omits sums that a query can compute ({@code
 * tx_total_*}), minima without any sample, and the short-lived keys of each client ({@code stats.ipcs.serviceN}).
 */
final class MetricTable {
    private static final double MILLIS = 1e3;
    private static final double MICROS = 1e6;
    private static final double NANOS = 1e9;
    /** The value that libknet and Corosync report as a minimum before the first sample. */
    private static final long NO_SAMPLE_32 = 0xffff_ffffL;

    private static final long NO_SAMPLE_64 = -1;

    private static final String LINK = "stats\\.knet\\.node(\\d+)\\.link(\\d+)\\.";
    private static final String HANDLE = "stats\\.knet\\.handle\\.";
    private static final String SRP = "stats\\.srp\\.";
    private static final String VOTES = "runtime\\.votequorum\\.";
    private static final String DIRECTION = "direction";

    private static final List<MetricRule> RULES = List.of(
            counter(
                    SRP + "(?:orf_)?(\\w+?)_(tx|rx)",
                    "corosync_totem_messages",
                    "Ring protocol messages by type; the sent (tx) count excludes forwarded tokens",
                    "type",
                    DIRECTION),
            counter(SRP + "mcast_retx", "corosync_totem_retransmissions", "Messages retransmitted for other members"),
            counter(
                    SRP + "(operational|gather|commit|recovery)_entered",
                    "corosync_totem_state_entered",
                    "Transitions into each membership protocol state",
                    "state"),
            counter(
                    SRP + "(operational|gather|commit|recovery)_token_lost",
                    "corosync_totem_token_lost",
                    "Token timeouts, by membership protocol state",
                    "state"),
            counter(
                    SRP + "consensus_timeouts",
                    "corosync_totem_consensus_timeouts",
                    "Timeouts while agreeing on a new membership"),
            counter(SRP + "rx_msg_dropped", "corosync_totem_messages_dropped", "Malformed messages that were dropped"),
            gauge(
                            SRP + "time_since_token_last_received",
                            "corosync_totem_token_age",
                            "Time since the token was last received")
                    .in(Unit.SECONDS, MILLIS),
            gauge(SRP + "mtt_rx_token", "corosync_totem_token_rotation", "Mean token rotation time")
                    .in(Unit.SECONDS, MILLIS),
            gauge(SRP + "avg_token_workload", "corosync_totem_token_hold", "Mean time that this node holds the token")
                    .in(Unit.SECONDS, MILLIS),
            gauge(SRP + "avg_backlog_calc", "corosync_totem_backlog", "Mean number of messages waiting for the token"),
            gauge(
                    SRP + "continuous_gather",
                    "corosync_totem_continuous_gather",
                    "Consecutive attempts to agree on a membership (gather rounds) that formed no ring"),
            gauge(
                    SRP + "continuous_sendmsg_failures",
                    "corosync_totem_continuous_send_failures",
                    "Consecutive send failures"),
            gauge(
                    SRP + "firewall_enabled_or_nic_failure",
                    "corosync_totem_firewall_or_nic_failure",
                    "1 if the node repeatedly fails to form a ring"),
            gauge(
                    "stats\\.pg\\.msg_queue_avail",
                    "corosync_totem_queue_free",
                    "Free capacity of the send queue, in messages"),
            gauge(
                    "stats\\.pg\\.msg_reserved",
                    "corosync_totem_queue_reserved",
                    "Messages that are waiting in the send queue"),
            perLink(gauge("enabled", "corosync_knet_link_enabled", "1 if the link is configured and enabled")),
            perLink(gauge("connected", "corosync_knet_link_connected", "1 if the peer responds on the link")),
            perLink(gauge("mtu", "corosync_knet_link_mtu", "Maximum payload of a packet"))
                    .in(Unit.BYTES, 1),
            perLink(gauge("latency_ave", "corosync_knet_link_latency", "Running mean of the round-trip time"))
                    .in(Unit.SECONDS, MICROS),
            perLink(gauge(
                            "latency_min",
                            "corosync_knet_link_latency_min",
                            "Lowest value that the link's mean round-trip time has reached"))
                    .in(Unit.SECONDS, MICROS),
            perLink(gauge(
                            "latency_max",
                            "corosync_knet_link_latency_max",
                            "Highest value that the link's mean round-trip time has reached"))
                    .in(Unit.SECONDS, MICROS),
            perLink(gauge(
                    "latency_samples",
                    "corosync_knet_link_latency_samples",
                    "Number of measurements in the link's mean round-trip time")),
            perLink(counter(
                    "(up|down)_count", "corosync_knet_link_changes", "Transitions of the link to up or down", "to")),
            perLink(counter(
                    "(tx|rx)_(data|ping|pong|pmtu)_packets",
                    "corosync_knet_link_packets",
                    "Packets by type",
                    DIRECTION,
                    "type")),
            perLink(counter(
                            "(tx|rx)_(data|ping|pong|pmtu)_bytes",
                            "corosync_knet_link",
                            "Bytes on the link by packet type; only sent (tx) bytes include encryption overhead",
                            DIRECTION,
                            "type"))
                    .in(Unit.BYTES, 1),
            perLink(counter(
                    "tx_(data|ping|pong|pmtu)_errors",
                    "corosync_knet_link_send_errors",
                    "Packets that could not be sent",
                    "type")),
            perLink(counter(
                    "tx_(data|ping|pong|pmtu)_retries",
                    "corosync_knet_link_send_retries",
                    "Retried attempts to send a packet",
                    "type")),
            counter(
                    HANDLE + "(tx|rx)_(compressed|uncompressed|crypt)_packets",
                    "corosync_knet_packets",
                    "Packets that were compressed, left uncompressed or encrypted",
                    DIRECTION,
                    "kind"),
            counter(
                            HANDLE + "(tx|rx)_compressed_original_bytes",
                            "corosync_knet_compression_original",
                            "Bytes before compression",
                            DIRECTION)
                    .in(Unit.BYTES, 1),
            counter(
                            HANDLE + "(tx|rx)_compressed_size_bytes",
                            "corosync_knet_compression_compressed",
                            "Bytes after compression",
                            DIRECTION)
                    .in(Unit.BYTES, 1),
            counter(HANDLE + "tx_crypt_byte_overhead", "corosync_knet_crypto_overhead", "Bytes added by encryption")
                    .in(Unit.BYTES, 1),
            gauge(
                            HANDLE + "(tx|rx)_(compress|crypt)_time_ave",
                            "corosync_knet_work",
                            "Mean compression or encryption time per packet",
                            DIRECTION,
                            "kind")
                    .in(Unit.SECONDS, NANOS),
            gauge(
                            HANDLE + "(tx|rx)_(compress|crypt)_time_min",
                            "corosync_knet_work_min",
                            "Minimum compression or encryption time per packet",
                            DIRECTION,
                            "kind")
                    .in(Unit.SECONDS, NANOS),
            gauge(
                            HANDLE + "(tx|rx)_(compress|crypt)_time_max",
                            "corosync_knet_work_max",
                            "Maximum compression or encryption time per packet",
                            DIRECTION,
                            "kind")
                    .in(Unit.SECONDS, NANOS),
            gauge("stats\\.ipcs\\.global\\.active", "corosync_ipc_connections", "Open client connections"),
            counter("stats\\.ipcs\\.global\\.closed", "corosync_ipc_connections_closed", "Closed client connections"),
            gauge(
                            "stats\\.sam\\.(.+)\\.state",
                            "carousel_sam_running",
                            "1 if the supervised application is running",
                            "application")
                    .withStringValues(Map.of(
                            "running", 1.0,
                            "stopped", 0.0,
                            "starting", 0.0,
                            "waiting_for_quorum", 0.0,
                            "pausing", 0.0,
                            "stopping", 0.0,
                            "failed", 0.0)),
            counter(
                    "stats\\.sam\\.(.+)\\.restarts",
                    "carousel_sam_restarts",
                    "Restarts of the application after a failure",
                    "application"),
            counter(
                    "runtime\\.services\\.(\\w+)\\.(\\d+)\\.(tx|rx)",
                    "corosync_service_messages",
                    "Ring messages by service and message type (function number)",
                    "service",
                    "function",
                    DIRECTION),
            gauge(
                            "runtime\\.members\\.(\\d+)\\.status",
                            "corosync_member_joined",
                            "1 if the node in the label is in the local node's ring, 0 if it has left; omitted once it is removed from the nodelist",
                            "node")
                    .withStringValues(Map.of("joined", 1.0, "left", 0.0)),
            counter(
                    "runtime\\.members\\.(\\d+)\\.join_count",
                    "corosync_member_joins",
                    "Number of times the node in the label has joined the local node's ring",
                    "node"),
            gauge(VOTES + "this_node_id", "corosync_node_id", "Id of this node"),
            gauge(VOTES + "two_node", "corosync_votequorum_two_node", "1 if two_node is in effect"),
            gauge(
                    VOTES + "wait_for_all_status",
                    "corosync_votequorum_waits_for_all",
                    "1 while wait_for_all withholds quorum"),
            gauge(VOTES + "lowest_node_id", "corosync_votequorum_lowest_node_id", "Lowest id among the members"),
            gauge(VOTES + "highest_node_id", "corosync_votequorum_highest_node_id", "Highest id among the members"),
            gauge(
                    VOTES + "ev_barrier",
                    "corosync_votequorum_expected_votes_barrier",
                    "Configured expected votes, the minimum for allow_downscale"),
            gauge(
                    "quorum\\.expected_votes",
                    "corosync_votequorum_expected_votes_configured",
                    "Value of quorum.expected_votes"));

    static final List<MetricRule> ALL =
            Stream.concat(RULES.stream(), MaglevMetrics.RULES.stream()).toList();

    private MetricTable() {}

    /** Applies a rule for the last part of a key to every link, and adds the labels that identify the link. */
    private static MetricRule perLink(MetricRule rule) {
        return rule.under(LINK, "node", "link");
    }

    /** Returns the metrics for a map's current entries, in table order. */
    static List<MetricSnapshot> snapshots(CmapMap map, Map<String, CmapValue> entries) {
        List<MetricSnapshot> snapshots = new ArrayList<>();
        for (MetricRule rule : ALL) {
            if (rule.map() == map) {
                MetricSnapshot snapshot = snapshot(rule, entries);
                if (!snapshot.getDataPoints().isEmpty()) {
                    snapshots.add(snapshot);
                }
            }
        }
        return snapshots;
    }

    private static MetricSnapshot snapshot(MetricRule rule, Map<String, CmapValue> entries) {
        Metric metric = rule.metric();
        CounterSnapshot.Builder counter = metric.newCounter();
        GaugeSnapshot.Builder gauge = metric.newGauge();
        for (Map.Entry<String, CmapValue> entry : entries.entrySet()) {
            Labels labels = rule.labelsOf(entry.getKey());
            double number = labels == null ? Double.NaN : number(rule, entry.getKey(), entry.getValue());
            if (labels == null || Double.isNaN(number)) {
                continue;
            }
            double value = number / rule.perUnit();
            switch (rule.kind()) {
                case COUNTER -> counter.dataPoint(SnapshotBuilders.count(labels, value));
                case GAUGE -> gauge.dataPoint(SnapshotBuilders.point(labels, value));
            }
        }
        MetricSnapshot.Builder<?> builder = switch (rule.kind()) {
            case COUNTER -> counter;
            case GAUGE -> gauge;
        };
        Unit unit = rule.unit();
        if (unit != null) {
            builder.unit(unit);
        }
        return builder.build();
    }

    /** Converts a value to a number. Returns NaN if it should be omitted. */
    private static double number(MetricRule rule, String key, CmapValue value) {
        if (value instanceof IntegerValue integer) {
            boolean hasNoSample =
                    key.endsWith("_min") && (integer.number() == NO_SAMPLE_32 || integer.number() == NO_SAMPLE_64);
            return hasNoSample ? Double.NaN : unsigned(integer);
        }
        if (value instanceof DecimalValue decimal) {
            return decimal.number();
        }
        return value instanceof StringValue text
                ? rule.stringValues().getOrDefault(text.text(), Double.NaN)
                : Double.NaN;
    }

    private static double unsigned(IntegerValue integer) {
        double number = integer.number();
        return number < 0 && !integer.type().isSigned() ? number + 0x1p64 : number;
    }
}
