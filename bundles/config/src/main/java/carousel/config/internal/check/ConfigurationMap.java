package carousel.config.internal.check;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.internal.NodeReferences;
import carousel.api.internal.config.FailureDetection;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.totem.TotemSettings;
import carousel.config.internal.grammar.ConfigurationKeys;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the cmap contents that Corosync has after startup: the keys of the file and the derived keys (services
 * reference 5.4).
 */
public final class ConfigurationMap {
    private static final String RUNTIME = "runtime.config.totem.";

    private final NavigableMap<String, CmapValue> map;

    ConfigurationMap(ConfigurationKeys keys) {
        // The load balancer reads cmap, and rejects its whole section if that has a node's name.
        ConfigurationKeys effective = keys.copy();
        effective.replaceAll(NodeReferences.withoutNames(keys.published()));
        map = effective.typed();
    }

    /** Adds the local node's position in the nodelist and its addresses, as written in the file. */
    ConfigurationMap withLocalNode(NodeEntry local) {
        number("nodelist.local_node_pos", local.position());
        local.addresses()
                .forEach((link, text) -> map.put("totem.interface." + link + ".bindnetaddr", CmapValue.of(text)));
        return this;
    }

    /** Adds the node ids, including those derived from addresses. */
    ConfigurationMap withNodeIds(List<NodeEntry> nodes) {
        nodes.forEach(node -> number("nodelist.node." + node.position() + ".nodeid", node.nodeId()));
        return this;
    }

    ConfigurationMap withMulticastAddresses(
            SortedMap<Integer, String> addresses, SortedMap<Integer, InterfaceConfiguration> links) {
        addresses.forEach((link, text) -> {
            map.put("totem.interface." + link + ".mcastaddr", CmapValue.of(text));
            map.putIfAbsent("totem.interface." + link + ".mcastport", port(Objects.requireNonNull(links.get(link))));
        });
        return this;
    }

    /** Adds the effective settings, including defaults. */
    ConfigurationMap withSettings(TotemTimers timers, TotemSettings totem, KnetSettings knet) {
        runtime("block_unlisted_ips", knet.accessLists() ? 1 : 0);
        runtime("cancel_token_hold_on_retransmit", totem.cancelTokenHoldOnRetransmit() ? 1 : 0);
        runtime("consensus", totem.consensusMillis());
        runtime("downcheck", timers.downcheckMillis());
        runtime("fail_recv_const", totem.failReceiveConst());
        runtime("heartbeat_failures_allowed", totem.heartbeatFailuresAllowed());
        runtime("hold", totem.holdMillis());
        runtime("join", totem.joinMillis());
        runtime("knet_mtu", knet.manualMtuBytes());
        runtime("knet_pmtud_interval", knet.pmtudIntervalMillis() / 1000);
        runtime("max_messages", totem.maxMessages());
        runtime("max_network_delay", totem.maxNetworkDelayMillis());
        runtime("merge", totem.mergeMillis());
        runtime("miss_count_const", totem.missCountConst());
        runtime("send_join", totem.sendJoinMillis());
        runtime("seqno_unchanged_const", totem.seqnoUnchangedConst());
        runtime("token", totem.tokenMillis());
        runtime("token_retransmit", totem.tokenRetransmitMillis());
        runtime("token_retransmits_before_loss_const", timers.retransmitsBeforeLoss());
        runtime("token_warning", totem.tokenWarningPercent());
        runtime("window_size", totem.windowSize());
        CompressionSettings compression = knet.compression();
        map.put(
                RUNTIME + "knet_compression_level",
                new CmapValue.IntegerValue(CmapType.INT32, compression == null ? 0 : compression.level()));
        map.put(RUNTIME + "knet_compression_model", CmapValue.of(compression == null ? "none" : compression.model()));
        runtime("knet_compression_threshold", compression == null ? 0 : compression.thresholdBytes());
        return this;
    }

    ConfigurationMap withLeaseReason(@Nullable CmapValue reason) {
        if (reason != null) {
            map.put(FailureDetection.LEASE_REASON_KEY, reason);
        }
        return this;
    }

    /** Adds the ports and ping timers of the links in use. */
    ConfigurationMap withLinks(SortedMap<Integer, InterfaceConfiguration> links) {
        links.forEach((number, link) -> {
            map.put(portKey(number), port(link));
            runtime("interface." + number + ".knet_ping_interval", link.pingIntervalMillis());
            runtime("interface." + number + ".knet_ping_timeout", link.pingTimeoutMillis());
        });
        return this;
    }

    /**
     * Returns a copy of a map in which the port keys show the ports of the given links. A reload needs this, because an
     * open link keeps its port even if the file specifies a new one.
     */
    public static NavigableMap<String, CmapValue> withPorts(
            NavigableMap<String, CmapValue> map, SortedMap<Integer, InterfaceConfiguration> links) {
        NavigableMap<String, CmapValue> copy = new TreeMap<>(map);
        links.forEach((number, link) -> copy.put(portKey(number), port(link)));
        return Collections.unmodifiableNavigableMap(copy);
    }

    private static String portKey(int link) {
        return RUNTIME + "interface." + link + ".mcastport";
    }

    private static CmapValue port(InterfaceConfiguration link) {
        return new CmapValue.IntegerValue(CmapType.UINT16, link.port());
    }

    NavigableMap<String, CmapValue> build() {
        return Collections.unmodifiableNavigableMap(map);
    }

    private void runtime(String name, long number) {
        number(RUNTIME + name, number);
    }

    /** Stores a number modulo 2^32, as Corosync's 32-bit arithmetic does. */
    private void number(String key, long number) {
        map.put(key, CmapValue.unsigned32(number & 0xffff_ffffL));
    }
}
