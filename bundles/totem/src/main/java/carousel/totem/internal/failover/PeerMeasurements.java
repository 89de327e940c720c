package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.knet.Route;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Interprets the link layer's measurements of the other nodes. */
final class PeerMeasurements {
    /**
     * The percentage of lost round trips at which fast retransmission can no longer compensate for the loss. It equals
     * about 45 % loss in each direction.
     */
    private static final int MAX_LOSS_PERCENT = 70;

    /** A path that loses at least this percentage of round trips is unhealthy. */
    private static final int MAX_HEALTHY_LOSS_PERCENT = 28;

    private final RingContext context;
    private FailoverSettings settings = FailoverSettings.OFF;
    private FailoverTiming timing = FailoverTiming.of(settings);

    /** The peers' decoded status notes, by node id. Null except during {@link #withCachedNotes}. */
    private @Nullable Map<Integer, RingNote> cachedNotes;

    PeerMeasurements(RingContext context) {
        this.context = context;
    }

    void configure(FailoverSettings next) {
        settings = next;
        timing = FailoverTiming.of(next);
    }

    FailoverSettings settings() {
        return settings;
    }

    FailoverTiming timing() {
        return timing;
    }

    Connectivity links() {
        return context.network.connectivity();
    }

    /** Returns the matching nodes of a set, without this node. */
    NodeSet select(NodeSet nodes, IntPredicate condition) {
        NodeSet selected = new NodeSet();
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i) != context.nodeId && condition.test(nodes.get(i))) {
                selected.add(nodes.get(i));
            }
        }
        return selected;
    }

    /** Returns the matching configured nodes, without this node. */
    NodeSet select(IntPredicate condition) {
        return select(context.configuredNodes, condition);
    }

    /**
     * Runs a task during which each peer's status note is decoded only once. The notes cannot change meanwhile, because
     * the task runs on the event loop, which also receives them.
     */
    void withCachedNotes(Runnable task) {
        cachedNotes = new HashMap<>();
        try {
            task.run();
        } finally {
            cachedNotes = null;
        }
    }

    RingNote note(int nodeId) {
        return cachedNotes == null ? decodeNote(nodeId) : cachedNotes.computeIfAbsent(nodeId, this::decodeNote);
    }

    private RingNote decodeNote(int nodeId) {
        return links().isCapable(nodeId) ? RingNote.decode(links().note(nodeId)) : RingNote.NONE;
    }

    /**
     * Returns whether the node detects failures with Corosync's timeouts. It is then a Corosync daemon, or a Carousel
     * node without the lease.
     */
    boolean usesCorosyncDetection(int nodeId) {
        return !links().hasHeartbeatUser(nodeId);
    }

    /** Returns whether the node answers probes promptly, that is, within {@link FailoverTiming#responsiveNanos}. */
    boolean isResponsive(int nodeId) {
        return links().unansweredNanos(nodeId) < timing.responsiveNanos();
    }

    /** Returns whether the node has not answered probes for so long that this explains its removal. */
    boolean isSilent(int nodeId) {
        return links().unansweredNanos(nodeId) >= 2 * timing.responsiveNanos();
    }

    /** Returns whether the node responds to probes at all, however slow its path is. */
    boolean isReachable(int nodeId) {
        return links().route(nodeId) != Route.NONE
                && links().unansweredNanos(nodeId) < links().roundTripNanos(nodeId) + timing.responsiveNanos();
    }

    /** Returns whether the path to a reachable node is so slow or lossy that it would delay the ring. */
    boolean isSlow(int nodeId) {
        return isReachable(nodeId)
                && (links().roundTripNanos(nodeId) > timing.slowNanos()
                        || links().lossPercent(nodeId) >= MAX_LOSS_PERCENT);
    }

    boolean isHealthy(int nodeId) {
        return isReachable(nodeId) && isResponsive(nodeId) && !isSlow(nodeId) && !hasHeavyLoss(nodeId);
    }

    boolean hasHeavyLoss(int nodeId) {
        return links().lossPercent(nodeId) >= MAX_HEALTHY_LOSS_PERCENT;
    }

    /**
     * Returns whether a planned change, such as the replacement of a transport, has recently interrupted the path to a
     * node. Neither end is then blamed for that path (protocol rules ). The ring can take Corosync's token and
     * consensus timeouts to react to an interruption, so it counts as recent for that long.
     */
    boolean hadPlannedOutage(int nodeId) {
        return links().sincePlannedOutageNanos(nodeId)
                < TimeUnit.MILLISECONDS.toNanos(context.settings.tokenMillis() + context.settings.consensusMillis());
    }

    /** Returns by how much a peer's recent outages can shorten tolerant times (protocol rule U-14). */
    long flappingNanos(int nodeId) {
        boolean isTolerant = timing.interruptionNanos() < timing.evictionNanos();
        long nanos =
                Math.min(links().earlierOutagesNanos(nodeId), timing.evictionNanos() - 2 * timing.responsiveNanos());
        return isTolerant && nanos > 0 && !hadPlannedOutage(nodeId) ? nanos : 0;
    }

    /** Returns {@link #flappingNanos} if a majority has had no outage in that time, so that the peer is at fault. */
    long penaltyNanos(int nodeId) {
        long nanos = flappingNanos(nodeId);
        if (nanos == 0) {
            return 0;
        }
        long periodNanos = nanos + links().unansweredWallNanos(nodeId);
        NodeSet steady = select(context.members, id -> isResponsive(id) && links().sinceOutageNanos(id) > periodNanos);
        return isMajorityWithSelf(steady) ? nanos : 0;
    }

    String describePath(int nodeId) {
        if (!isReachable(nodeId)) {
            return "no response for " + FaultLog.seconds(links().unansweredNanos(nodeId));
        }
        return "round trip " + TimeUnit.NANOSECONDS.toMillis(links().roundTripNanos(nodeId)) + " ms, "
                + links().lossPercent(nodeId) + " % of probes lost";
    }

    boolean isMajority(NodeSet nodes) {
        return context.votes.isMajority(nodes);
    }

    /** Returns whether the nodes are a majority together with this node. */
    boolean isMajorityWithSelf(NodeSet nodes) {
        return context.votes.isMajorityWith(context.nodeId, nodes);
    }
}
