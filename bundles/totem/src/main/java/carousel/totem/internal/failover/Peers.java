package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.api.knet.Route;
import carousel.api.totem.FailoverSettings;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Interprets the link layer's measurements of the other nodes, and counts their votes. */
final class Peers {
    /**
     * The percentage of lost round trips at which fast retransmission can no longer compensate for the loss. It equals
     * about 45 % loss in each direction.
     */
    static final int MAX_LOSS_PERCENT = 70;

    /**
     * A path that loses at least this percentage of round trips is unhealthy. Such loss delays the ring if a node with
     * Corosync's timing retransmits the token late.
     */
    private static final int MAX_HEALTHY_LOSS_PERCENT = 28;

    /** The percentage of lost round trips that explains why a fragmented message never arrives whole. */
    private static final int MAX_STUCK_LOSS_PERCENT = 20;

    private final RingContext context;
    private final NodeSet configured = new NodeSet();
    private FailoverSettings settings = FailoverSettings.OFF;
    private FailoverTiming timing = FailoverTiming.of(settings);

    private boolean hasLegacyPeer;
    private boolean isMessageStuck;

    /** The peers' decoded status notes, by node id. Null except during {@link #withCachedNotes}. */
    private @Nullable Map<Integer, RingNote> cachedNotes;

    Peers(RingContext context) {
        this.context = context;
    }

    void configure(FailoverSettings next) {
        settings = next;
        timing = FailoverTiming.of(next);
        configured.clear();
        next.votes().keySet().forEach(configured::add);
    }

    /** Updates the ring-wide conditions that {@link #isSlow} depends on. Call it before each failure check. */
    void refresh(boolean messageStuck) {
        isMessageStuck = messageStuck;
        hasLegacyPeer = !select(id -> isLegacy(id) && isReachable(id)).isEmpty();
    }

    FailoverSettings settings() {
        return settings;
    }

    FailoverTiming timing() {
        return timing;
    }

    /** Returns whether quarantine is configured and paths are measured. Without measurements it could never end. */
    boolean isQuarantineEnabled() {
        return settings.quarantineMillis() > 0 && !links().equals(Connectivity.NONE);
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
        return select(configured, condition);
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
     * Returns whether the node detects failures with Corosync's timeouts. It is then a Corosync daemon, an older
     * Carousel node, or a Carousel node that is configured to use those timeouts.
     */
    boolean isLegacy(int nodeId) {
        return !links().isCapable(nodeId);
    }

    /** Returns whether the node answers probes promptly, that is, within {@link FailoverTiming#responsiveNanos}. */
    boolean isResponsive(int nodeId) {
        return links().unansweredNanos(nodeId) < timing.responsiveNanos();
    }

    /**
     * Returns whether the node has not answered probes for a long time. If only its process had exited, the link layer
     * would have detected that sooner.
     */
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
                        || links().lossPercent(nodeId) >= maxLossPercent());
    }

    private int maxLossPercent() {
        if (isMessageStuck) {
            return MAX_STUCK_LOSS_PERCENT;
        }
        return hasLegacyPeer ? MAX_HEALTHY_LOSS_PERCENT : MAX_LOSS_PERCENT;
    }

    boolean isHealthy(int nodeId) {
        return isReachable(nodeId)
                && isResponsive(nodeId)
                && !isSlow(nodeId)
                && links().lossPercent(nodeId) < MAX_HEALTHY_LOSS_PERCENT;
    }

    /**
     * Returns whether a planned change, such as the replacement of a transport, has recently interrupted the path to a
     * node. Neither end is then blamed for that path (protocol rule Q-8). The ring can take Corosync's token and
     * consensus timeouts to react to an interruption, so it counts as recent for that long.
     */
    boolean hadPlannedOutage(int nodeId) {
        return links().sincePlannedOutageNanos(nodeId)
                < TimeUnit.MILLISECONDS.toNanos(context.settings.tokenMillis() + context.settings.consensusMillis());
    }

    /**
     * Returns whether a ring message has been missing for a long time, which blocks the delivery of all later messages.
     */
    boolean isMessageStuck() {
        return isMessageStuck;
    }

    String describePath(int nodeId) {
        if (!isReachable(nodeId)) {
            return "no response for " + FaultLog.seconds(links().unansweredNanos(nodeId));
        }
        return "round trip " + TimeUnit.NANOSECONDS.toMillis(links().roundTripNanos(nodeId)) + " ms, "
                + links().lossPercent(nodeId) + " % of probes lost";
    }

    boolean isMajority(NodeSet nodes) {
        return 2 * votes(nodes) > settings.expectedVotes();
    }

    /** Returns whether the nodes are a majority together with this node. */
    boolean isMajorityWithSelf(NodeSet nodes) {
        long own = nodes.contains(context.nodeId) ? 0 : votes(context.nodeId);
        return 2 * (votes(nodes) + own) > settings.expectedVotes();
    }

    private long votes(NodeSet nodes) {
        long sum = 0;
        for (int i = 0; i < nodes.size(); i++) {
            sum += votes(nodes.get(i));
        }
        return sum;
    }

    private int votes(int nodeId) {
        return settings.votes().getOrDefault(nodeId, 0);
    }
}
