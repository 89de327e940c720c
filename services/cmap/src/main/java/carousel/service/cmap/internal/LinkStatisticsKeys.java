package carousel.service.cmap.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.knet.DurationStatistics;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.node.NodeStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds the keys {@code stats.knet.*} from the link counters, with libknet's names and its values for "no sample yet".
 */
final class LinkStatisticsKeys {
    private static final String HANDLE = "stats.knet.handle.";
    private static final long NO_LATENCY = 0xffff_ffffL;
    private static final long NO_DURATION = -1;
    private static final int LOOPBACK_MTU_BYTES = 65_535;

    private final Map<String, CmapValue> keys = new HashMap<>();
    private final String prefix;

    private LinkStatisticsKeys(String prefix) {
        this.prefix = prefix;
    }

    static Map<String, CmapValue> of(NodeStatus status) {
        Map<String, CmapValue> all = new HashMap<>(new LinkStatisticsKeys(HANDLE).handle(status.knet()));
        for (LinkStatus link : status.links()) {
            String prefix =
                    "stats.knet.node" + Integer.toUnsignedString(link.hostId()) + ".link" + link.linkNumber() + ".";
            all.putAll(new LinkStatisticsKeys(prefix).link(link, link.hostId() == status.nodeId()));
        }
        return all;
    }

    private Map<String, CmapValue> handle(KnetStatistics knet) {
        putUnsigned64("tx_uncompressed_packets", knet.txUncompressedPackets());
        putUnsigned64("tx_compressed_packets", knet.txCompressedPackets());
        putUnsigned64("tx_compressed_original_bytes", knet.txCompressedOriginalBytes());
        putUnsigned64("tx_compressed_size_bytes", knet.txCompressedSizeBytes());
        duration("tx_compress_time", knet.txCompressTime());
        putUnsigned64("rx_compressed_packets", knet.rxCompressedPackets());
        putUnsigned64("rx_compressed_original_bytes", knet.rxCompressedOriginalBytes());
        putUnsigned64("rx_compressed_size_bytes", knet.rxCompressedSizeBytes());
        duration("rx_compress_time", knet.rxCompressTime());
        putUnsigned64("tx_crypt_packets", knet.txCryptPackets());
        putUnsigned64("tx_crypt_byte_overhead", knet.txCryptByteOverhead());
        duration("tx_crypt_time", knet.txCryptTime());
        putUnsigned64("rx_crypt_packets", knet.rxCryptPackets());
        duration("rx_crypt_time", knet.rxCryptTime());
        return keys;
    }

    private Map<String, CmapValue> link(LinkStatus link, boolean isLoopback) {
        LinkStatistics statistics = link.statistics();
        keys.put(prefix + "enabled", CmapValue.unsigned8(link.enabled() ? 1 : 0));
        keys.put(prefix + "connected", CmapValue.unsigned8(link.connected() ? 1 : 0));
        putUnsigned32("mtu", isLoopback ? LOOPBACK_MTU_BYTES : link.dataMtuBytes());
        putUnsigned32("latency_min", statistics.latencySamples() == 0 ? NO_LATENCY : statistics.latencyMinMicros());
        putUnsigned32("latency_max", statistics.latencyMaxMicros());
        putUnsigned32("latency_ave", statistics.latencyAveMicros());
        putUnsigned32("latency_samples", statistics.latencySamples());
        putUnsigned32("up_count", statistics.upCount());
        putUnsigned32("down_count", statistics.downCount());
        traffic("data", statistics.data());
        traffic("ping", statistics.ping());
        traffic("pong", statistics.pong());
        traffic("pmtu", statistics.pathMtu());
        TrafficStatistics total = statistics.total();
        packets("total", total);
        putUnsigned64("tx_total_errors", total.txErrors());
        putUnsigned64("rx_total_retries", total.txRetries()); // libknet reports tx retries under this rx name
        return keys;
    }

    private void traffic(String kind, TrafficStatistics traffic) {
        packets(kind, traffic);
        putUnsigned32("tx_" + kind + "_errors", traffic.txErrors());
        putUnsigned32("tx_" + kind + "_retries", traffic.txRetries());
    }

    private void packets(String kind, TrafficStatistics traffic) {
        putUnsigned64("tx_" + kind + "_packets", traffic.txPackets());
        putUnsigned64("tx_" + kind + "_bytes", traffic.txBytes());
        putUnsigned64("rx_" + kind + "_packets", traffic.rxPackets());
        putUnsigned64("rx_" + kind + "_bytes", traffic.rxBytes());
    }

    private void duration(String name, DurationStatistics duration) {
        boolean isEmpty = duration.equals(DurationStatistics.NONE);
        putUnsigned64(name + "_min", isEmpty ? NO_DURATION : duration.minNanos());
        putUnsigned64(name + "_ave", duration.aveNanos());
        putUnsigned64(name + "_max", duration.maxNanos());
    }

    private void putUnsigned64(String name, long number) {
        keys.put(prefix + name, CmapValue.unsigned64(number));
    }

    /** Stores the low 32 bits, so that the counter wraps as Corosync's does. */
    private void putUnsigned32(String name, long number) {
        keys.put(prefix + name, CmapValue.unsigned32(number & 0xffff_ffffL));
    }
}
