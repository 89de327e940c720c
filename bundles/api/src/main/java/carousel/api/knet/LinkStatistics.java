package carousel.api.knet;

import java.util.List;

/**
 * The counters of a link since it was configured or last reset (knet-wire 7.2).
 *
 * @param data messages and fragments, including duplicates. Sent bytes are counted as on the wire; received bytes are
 *     counted after decryption and include the 14-byte header
 * @param ping heartbeats
 * @param pong responses to heartbeats
 * @param pathMtu path MTU probes sent, and probes and replies received. Includes Carousel's own control packets,
 *     such as connectivity reports
 * @param latencyMinMicros the lowest moving average of the round-trip time, or 0 before the first pong
 * @param latencyAveMicros the current moving average of the round-trip time
 * @param latencyMaxMicros the highest moving average of the round-trip time
 * @param latencySamples the number of pongs in the moving average, at most the ping precision
 * @param downCount how often the link went down. As in libknet, enabling the link counts as one
 * @param upCount how often the link came up
 * @param downTimesNanos the last 16 times at most that the link went down, newest first, on the event loop's clock
 * @param upTimesNanos the times that the link came up, in the same form
 */
public record LinkStatistics(
        TrafficStatistics data,
        TrafficStatistics ping,
        TrafficStatistics pong,
        TrafficStatistics pathMtu,
        long latencyMinMicros,
        long latencyAveMicros,
        long latencyMaxMicros,
        int latencySamples,
        int downCount,
        int upCount,
        List<Long> downTimesNanos,
        List<Long> upTimesNanos) {

    /** The maximum number of entries in {@link #downTimesNanos} and in {@link #upTimesNanos}. */
    public static final int KEPT_TIMES = 16;

    /** Makes immutable copies of the lists of up and down times. */
    public LinkStatistics {
        downTimesNanos = List.copyOf(downTimesNanos);
        upTimesNanos = List.copyOf(upTimesNanos);
    }

    /** Returns the traffic counters summed over data, ping, pong and path MTU packets. */
    public TrafficStatistics total() {
        return data.plus(ping).plus(pong).plus(pathMtu);
    }
}
