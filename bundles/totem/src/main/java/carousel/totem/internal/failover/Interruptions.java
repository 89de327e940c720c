package carousel.totem.internal.failover;

import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the interruptions of the paths to the members (protocol rule Q-2). Under extreme packet loss, the link layer
 * reports a series of short outages instead of a loss rate, so a path counts as interrupted until it has worked for a
 * while.
 */
final class Interruptions {
    /** A series of interruptions of one path that follow each other closely. */
    private static final class Series {
        int count;
        boolean isSilent;
        long lastSilentNanos;
    }

    private final RingContext context;
    private final Peers peers;
    private final Map<Integer, Series> seriesByNodeId = new HashMap<>();

    Interruptions(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Samples the paths. Members with Corosync's timing are skipped, because they cannot report their pauses. */
    void update() {
        long nowNanos = context.loop.nanoTime();
        seriesByNodeId
                .entrySet()
                .removeIf(entry -> !context.members.contains(entry.getKey())
                        || nowNanos - entry.getValue().lastSilentNanos
                                > peers.timing().responsiveNanos());
        for (int nodeId :
                peers.select(context.members, id -> !peers.isLegacy(id)).toList()) {
            Series series = seriesByNodeId.get(nodeId);
            if (peers.links().unansweredNanos(nodeId) > peers.timing().slowNanos()) {
                series = seriesByNodeId.computeIfAbsent(nodeId, id -> new Series());
                series.count += series.isSilent ? 0 : 1;
                series.isSilent = true;
                series.lastSilentNanos = nowNanos;
            } else if (series != null) {
                series.isSilent = false;
            }
        }
    }

    /** Returns whether the path to a member is silent, or was so within {@link FailoverTiming#responsiveNanos}. */
    boolean isInterrupted(int nodeId) {
        return seriesByNodeId.containsKey(nodeId);
    }

    /** Returns whether a path was interrupted again before it had recovered, which a single outage cannot explain. */
    boolean isAnyRepeated() {
        for (Series series : seriesByNodeId.values()) {
            if (series.count > 1) {
                return true;
            }
        }
        return false;
    }

    void clear() {
        seriesByNodeId.clear();
    }
}
