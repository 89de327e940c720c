package carousel.knet.internal.link;

import carousel.api.knet.LinkStatistics;
import carousel.api.transport.TransportLink;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statistics of one link (knet-wire 7.2). Use them on the event loop only. */
public final class LinkCounters {
    public final TrafficCounter data = new TrafficCounter();
    public final TrafficCounter ping = new TrafficCounter();
    public final TrafficCounter pong = new TrafficCounter();
    public final TrafficCounter pathMtu = new TrafficCounter();

    /**
     * Counts the control packets that only Carousel sends. They share the path MTU counter, because in the ping counter
     * they would look like unanswered heartbeats.
     */
    public final TrafficCounter otherControl = pathMtu;

    private final ArrayDeque<Long> downTimes = new ArrayDeque<>(LinkStatistics.KEPT_TIMES);
    private final ArrayDeque<Long> upTimes = new ArrayDeque<>(LinkStatistics.KEPT_TIMES);
    private int downCount;
    private int upCount;
    private long lostPackets;
    private long retriedPackets;
    private boolean measured;
    private long latencyMinMicros;
    private long latencyMaxMicros;

    void wentUp(long nowNanos) {
        upCount++;
        keep(upTimes, nowNanos);
    }

    void wentDown(long nowNanos) {
        downCount++;
        keep(downTimes, nowNanos);
    }

    /**
     * Records the latency. The minimum and maximum are those of the running mean, not of single samples (knet-wire
     * 4.3).
     */
    void latency(long meanMicros) {
        latencyMinMicros = measured ? Math.min(latencyMinMicros, meanMicros) : meanMicros;
        latencyMaxMicros = Math.max(latencyMaxMicros, meanMicros);
        measured = true;
    }

    /** Adds the counts of a transport link that is being closed to the totals. */
    void closed(TransportLink transportLink) {
        lostPackets += transportLink.lostPackets();
        retriedPackets += transportLink.retriedPackets();
    }

    public void clear(@Nullable TransportLink transportLink) {
        lostPackets = transportLink == null ? 0 : -transportLink.lostPackets();
        retriedPackets = transportLink == null ? 0 : -transportLink.retriedPackets();
        data.clear();
        ping.clear();
        pong.clear();
        pathMtu.clear();
        downTimes.clear();
        upTimes.clear();
        downCount = 0;
        upCount = 0;
        measured = false;
        latencyMinMicros = 0;
        latencyMaxMicros = 0;
    }

    /**
     * Returns the current statistics. The transport cannot distinguish packet types, so all its lost and retried
     * packets count as data.
     *
     * @param transportLink the current transport link, whose counts are included, or null
     */
    LinkStatistics snapshot(@Nullable TransportLink transportLink, long latencyMicros, int latencySamples) {
        long lost = lostPackets + (transportLink == null ? 0 : transportLink.lostPackets());
        long retried = retriedPackets + (transportLink == null ? 0 : transportLink.retriedPackets());
        return new LinkStatistics(
                data.snapshot(lost, retried),
                ping.snapshot(0, 0),
                pong.snapshot(0, 0),
                pathMtu.snapshot(0, 0),
                latencyMinMicros,
                latencyMicros,
                latencyMaxMicros,
                latencySamples,
                downCount,
                upCount,
                List.copyOf(downTimes),
                List.copyOf(upTimes));
    }

    private static void keep(ArrayDeque<Long> times, long nowNanos) {
        if (times.size() == LinkStatistics.KEPT_TIMES) {
            times.removeLast();
        }
        times.addFirst(nowNanos);
    }
}
