package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the nodes that this node was separated from, and judges when each may be in its ring again. The path to
 * such a node must work in both directions (protocol rule U-5), and must have done so for {@code quarantine_time} if
 * this node has requested its quarantine (protocol rules ). No probe shows whether a node still loses
 * messages, so its return is a trial, and each failed trial doubles the time until the next.
 */
final class Readmission {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** Limits the wait between two trials to 16 times {@code quarantine_time}. */
    private static final int MAX_DOUBLINGS = 4;

    private static final class History {
        /** The node's process at the time of the separation. Its restart ends the history. */
        long processId;

        boolean isSeparated;
        boolean wasEvicted;
        long evictedNanos;

        /** Whether the node left a ring that stayed quorate, so that this node may request its quarantine. */
        boolean isJudged;

        /** Why this node requests the quarantine, or null if it does not. */
        @Nullable
        Reason reason;

        /** How many times in a row the node was quarantined for lost messages. */
        int messageLosses;

        long separatedNanos;
        long rejoinedNanos;
        long unreachableNanos;
        long reachableNanos;
        long unhealthyNanos;
    }

    private final RingContext context;
    private final PeerMeasurements peers;
    private final Outages outages;
    private final Map<Integer, History> histories = new TreeMap<>();

    /**
     * The nodes that only some members could reach when the ring was installed (protocol rule U-13). That is a fault of
     * the network, so it outlasts a node's restart.
     */
    private NodeSet partlyReachable = new NodeSet();

    Readmission(RingContext context, PeerMeasurements peers, Outages outages) {
        this.context = context;
        this.peers = peers;
        this.outages = outages;
    }

    /**
     * Records that a node is no longer in this node's ring.
     *
     * @param stayedQuorate whether this node's ring kept its majority throughout
     * @param isEvicted whether the node was removed for its silence, and no planned change explains that
     */
    void separated(int nodeId, boolean stayedQuorate, boolean isEvicted) {
        long nowNanos = context.loop.nanoTime();
        long processId = peers.note(nodeId).processId();
        History history = histories.get(nodeId);
        if (history == null || history.processId != processId) {
            history = new History();
            history.processId = processId;
            histories.put(nodeId, history);
        }
        if (!history.isSeparated
                && nowNanos - history.rejoinedNanos >= peers.timing().memoryNanos()) {
            history.messageLosses = 0;
        }
        history.isSeparated = true;
        history.separatedNanos = nowNanos;
        history.isJudged = stayedQuorate;
        history.unreachableNanos = nowNanos;
        history.reachableNanos = nowNanos;
        history.unhealthyNanos = nowNanos;
        if (stayedQuorate && isEvicted) {
            if (outages.wasFlapping(nodeId)
                    || (history.wasEvicted
                            && nowNanos - history.evictedNanos < peers.timing().memoryNanos())) {
                history.reason = Reason.FLAPPING;
            }
            history.wasEvicted = true;
            history.evictedNanos = nowNanos;
        }
    }

    private boolean isSilentForAMember(int nodeId) {
        return !peers.select(context.members, peers::isResponsive)
                .allMatch(id -> peers.links().reportedUnansweredNanos(id, nodeId)
                        < peers.timing().silenceNanos());
    }

    /** Records that a node which has just been {@linkplain #separated separated} had declared "failed to receive". */
    void failedToReceive(int nodeId) {
        History history = histories.get(nodeId);
        if (history != null && history.isJudged && !peers.hadPlannedOutage(nodeId)) {
            blameForLostMessages(history);
        }
    }

    private static void blameForLostMessages(History history) {
        history.reason = Reason.LOSES_MESSAGES;
        history.messageLosses++;
    }

    private boolean hasLeftForLostMessages(int nodeId, History history) {
        return history.isJudged && history.reason == null && peers.note(nodeId).gap() == MessageGap.Report.LEFT;
    }

    /** Ends the separation from the members of the ring that was just installed. */
    void installed() {
        boolean isMajority = peers.isMajority(context.members);
        partlyReachable = peers.select(id -> isMajority
                && !context.members.contains(id)
                && !peers.usesCorosyncDetection(id)
                && peers.isResponsive(id)
                && isSilentForAMember(id));
        for (Map.Entry<Integer, History> entry : histories.entrySet()) {
            if (context.members.contains(entry.getKey()) && entry.getValue().isSeparated) {
                entry.getValue().rejoinedNanos = context.loop.nanoTime();
                entry.getValue().isSeparated = false;
                entry.getValue().reason = null;
            }
        }
    }

    /**
     * Samples the paths to the separated nodes.
     *
     * @param mayQuarantine whether this node's ring is quorate and can keep a node out
     */
    void update(boolean mayQuarantine) {
        histories.entrySet().removeIf(entry -> hasRestarted(entry.getKey(), entry.getValue()));
        histories.forEach((nodeId, history) -> {
            if (history.isSeparated) {
                history.isJudged &= mayQuarantine;
                update(nodeId, history);
            }
        });
    }

    private boolean hasRestarted(int nodeId, History history) {
        return peers.isReachable(nodeId) && peers.note(nodeId).processId() != history.processId;
    }

    private void update(int nodeId, History history) {
        long nowNanos = context.loop.nanoTime();
        if (peers.isReachable(nodeId)) {
            history.reachableNanos = nowNanos;
        } else {
            history.unreachableNanos = nowNanos;
        }
        if (!peers.isHealthy(nodeId)) {
            history.unhealthyNanos = nowNanos;
        }
        boolean isDown = nowNanos - history.reachableNanos > peers.timing().memoryNanos();
        if (!history.isJudged || isDown) {
            history.reason = null;
        } else if (history.reason != null && remainingNanos(history) <= 0) {
            history.reason = null;
            history.isJudged = false;
            history.evictedNanos = nowNanos; // the time in quarantine does not count as time without a failure
        } else if (hasLeftForLostMessages(nodeId, history)) {
            blameForLostMessages(history);
        } else if (history.reason == null
                && (peers.note(nodeId).hasLeftForItsPaths()
                        || (peers.isSlow(nodeId) && hasRespondedForLong(history)))) {
            history.reason = Reason.SLOW;
        }
    }

    private long remainingNanos(History history) {
        long quarantineNanos = TimeUnit.MILLISECONDS.toNanos(peers.settings().quarantineMillis());
        long nowNanos = context.loop.nanoTime();
        long remainingNanos = history.unhealthyNanos + quarantineNanos - nowNanos;
        if (history.reason != Reason.LOSES_MESSAGES) {
            return remainingNanos;
        }
        long trialNanos =
                history.separatedNanos + (quarantineNanos << Math.min(history.messageLosses - 1, MAX_DOUBLINGS));
        return Math.max(remainingNanos, trialNanos - nowNanos);
    }

    private boolean hasRespondedForLong(History history) {
        return context.loop.nanoTime() - history.unreachableNanos
                >= 2 * peers.timing().evictionNanos();
    }

    /**
     * Returns whether the path to a node is good enough for a common ring. A node that can send but not receive would
     * otherwise stall the ring with each datagram. A path that stays poor is accepted after a while, which leaves the
     * decision to the quarantine.
     */
    boolean admits(int nodeId) {
        History history = histories.get(nodeId);
        // A node whose paths look healthy could otherwise return before a majority has requested its quarantine.
        if (history != null
                && history.isSeparated
                && (history.reason != null || hasLeftForLostMessages(nodeId, history))) {
            return false;
        }
        if (partlyReachable.contains(nodeId) && isSilentForAMember(nodeId)) {
            return false;
        }
        // Under heavy loss, a path looks healthy now and then.
        boolean isUnsteady = peers.note(nodeId).hasLeftForItsPaths()
                ? peers.links().isSuspect(nodeId)
                : peers.links().isLossy(nodeId);
        if (peers.usesCorosyncDetection(nodeId) || (peers.isHealthy(nodeId) && !isUnsteady)) {
            return true;
        }
        if (history == null || !history.isSeparated) {
            separated(nodeId, false, false);
            return false;
        }
        return peers.isReachable(nodeId)
                && context.loop.nanoTime() - history.unreachableNanos
                        >= 3 * peers.timing().evictionNanos();
    }

    /** Returns whether a separated node responds and waits for a decision, so that its path must be probed. */
    boolean needsProbes() {
        return histories.entrySet().stream()
                .anyMatch(entry -> entry.getValue().reason != null && peers.isReachable(entry.getKey()));
    }

    /** Returns this node's requests for a quarantine, as many as fit into a {@link RingNote}. */
    List<QuarantinedNode> requests() {
        List<QuarantinedNode> requests = new ArrayList<>();
        for (Map.Entry<Integer, History> entry : histories.entrySet()) {
            Reason reason = entry.getValue().reason;
            if (reason != null && requests.size() < RingNote.MAX_REQUESTS) {
                long seconds =
                        (Math.max(0, remainingNanos(entry.getValue())) + NANOS_PER_SECOND - 1) / NANOS_PER_SECOND;
                requests.add(new QuarantinedNode(entry.getKey(), reason, TimeUnit.SECONDS.toMillis(seconds)));
            }
        }
        return requests;
    }

    /** Forgets a node's failures, at an administrator's request. */
    void forget(int nodeId) {
        histories.remove(nodeId);
    }

    void clear() {
        histories.clear();
        partlyReachable.clear();
    }
}
