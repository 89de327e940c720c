package carousel.itest.simulator.failover;

import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.RingId;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the answers of the quorum services in a run with the link layer: V-1 to V-3, W-6, W-7 and W-8.
 *
 * <p>The passing of time can only end a quorum. Two nodes therefore begin to be quorate together only in an event of one
 * of them, or when a stopped host resumes, and a check at each such event covers every instant.
 */
final class QuorumChecker {
    private static final long NEVER = Long.MAX_VALUE;

    /** The recorded quorum answers of one node. */
    private static final class Answers {
        final SimulatedNode node;
        QuorumState last = QuorumState.UNDECIDED;
        int incarnation;

        /** The last notification, and the process that sent it. */
        QuorumState notified = QuorumState.UNDECIDED;

        int notifiedIncarnation;

        /** A majority ring that was installed without the node since it last notified a loss, or null. */
        @Nullable
        RingId leftOutOf;

        boolean wasStopped;

        /** Since when the node has been isolated, and quorate next to a majority. */
        long overlapSinceMillis = NEVER;

        /** When the node was last quorate, or had no reason to be. */
        long contentMillis;

        Answers(SimulatedNode node) {
            this.node = node;
        }
    }

    private final Simulation simulation;
    private final LinkLayer layer;
    private final FaultHistory history;
    private final List<Answers> nodes;
    private final Map<Integer, Answers> nodesById = new HashMap<>();
    private final long maxWaitMillis;
    private long anyQuorateMillis;

    /** The longest overlap that a node has published. Daemons publish none, so it applies to them. */
    private long publishedOverlapMillis;

    /** Creates a checker that gives a healthy majority this long to form a ring. */
    QuorumChecker(Simulation simulation, LinkLayer layer, FaultHistory history, long maxRecoveryMillis) {
        this.simulation = simulation;
        this.layer = layer;
        this.history = history;
        nodes = simulation.nodes().stream().map(Answers::new).toList();
        nodes.forEach(answers -> nodesById.put(answers.node.id(), answers));
        // A restarted node can wait for one promise, of which a lease is 9/11.
        maxWaitMillis = maxRecoveryMillis + layer.maxLeaseMillis() * 11 / 9;
    }

    /** Records that a ring with a majority was installed without a node. */
    void leftOut(SimulatedNode node, RingId ring) {
        Answers answers = Objects.requireNonNull(nodesById.get(node.id()));
        if (answers.notified.quorate()
                && answers.notifiedIncarnation == node.log().incarnation
                && answers.notified.ring().sequence() < ring.sequence()
                && !layer.isMixed()) {
            answers.leftOutOf = ring;
        }
    }

    /** Checks V-3, and W-6 and W-7 for a notification. */
    void notified(SimulatedNode node, QuorumState state) {
        Answers answers = Objects.requireNonNull(nodesById.get(node.id()));
        boolean isSameProcess = answers.notifiedIncarnation == node.log().incarnation;
        RingId leftOutOf = answers.leftOutOf;
        if (!isSameProcess || !state.quorate()) {
            answers.leftOutOf = null;
        } else if (leftOutOf != null && state.ring().sequence() > leftOutOf.sequence()) {
            throw violation("V-3: " + describe(node, state) + ", but has notified no loss of quorum since ring "
                    + leftOutOf + " was formed without it");
        }
        if (isSameProcess && answers.notified.quorate() && !state.quorate()) {
            checkLoss(node, state);
        }
        answers.notified = state;
        answers.notifiedIncarnation = node.log().incarnation;
    }

    /** Checks a notification, or the result of a query. */
    void reported(SimulatedNode node, QuorumState state) {
        reported(Objects.requireNonNull(nodesById.get(node.id())), state);
    }

    private void reported(Answers answers, QuorumState state) {
        SimulatedNode node = answers.node;
        boolean hasResumed = answers.wasStopped;
        answers.wasStopped = node.clock().isStopped();
        if (answers.wasStopped) {
            return;
        }
        boolean isSameProcess = node.isRunning() && answers.incarnation == node.log().incarnation;
        QuorumState before = isSameProcess ? answers.last : QuorumState.UNDECIDED;
        answers.last = state;
        answers.incarnation = node.log().incarnation;
        if (before.quorate() == state.quorate() && before.ring().equals(state.ring()) && !hasResumed) {
            return;
        }
        simulation.note(node.id(), (state.quorate() ? "quorate" : "not quorate") + " in ring " + state.ring());
        if (state.quorate()) {
            checkExclusion(node, state);
            notePublishedOverlap(node);
        } else if (before.quorate() && !history.wasSuspended(node)) { // A suspend ends the lease until its renewal.
            checkLoss(node, state);
        }
    }

    /** Checks V-1 for a node that has become quorate, or has a new view. */
    private void checkExclusion(SimulatedNode node, QuorumState state) {
        for (Answers other : nodes) {
            QuorumState otherState = other.node.quorumState();
            if (other.node != node
                    && otherState.quorate()
                    && !other.node.clock().isStopped()) {
                checkExclusion(node, state, other.node, otherState);
                checkExclusion(other.node, otherState, node, state);
            }
        }
    }

    private void checkExclusion(SimulatedNode node, QuorumState view, SimulatedNode other, QuorumState otherView) {
        // No clock shows a hypervisor's pause, so the rest of the lease can follow it.
        if (isLeftBehind(node, view, otherView)
                && needsLease(node)
                && !node.clock().wasFrozenWithin(layer.maxLeaseMillis())) {
            throw violation("V-1: " + describe(node, view) + ", and " + describe(other, otherView));
        }
    }

    /** Returns whether the other view lacks a node, and is not older than that node's view. */
    private static boolean isLeftBehind(SimulatedNode node, QuorumState view, QuorumState otherView) {
        return Long.compareUnsigned(otherView.ring().sequence(), view.ring().sequence()) >= 0
                && !otherView.members().contains(node.id());
    }

    /** Returns whether the scenario requires the lease of a node, or the node claims to have it. */
    private boolean needsLease(SimulatedNode node) {
        return node.members().stream().allMatch(layer::hasLease)
                || (node.isRunning() && node.totem().lease().isRequired());
    }

    /** Checks W-6, and W-7 for the quorum. */
    private void checkLoss(SimulatedNode node, QuorumState state) {
        history.update();
        if (history.canAffectHealthyNodes()) {
            return;
        }
        String loss = "node " + node.id() + " lost quorum in ring " + state.ring() + " of " + state.members();
        if (history.isFaultless(node)) {
            simulation.misses.add("W-6: " + loss + ", but it is in a majority that had no fault", 0);
            return;
        }
        // A suspend discards all promises (protocol rule O-12), so no lease remains that could outlast an interruption.
        if (history.hadOnlyInterruptions(node) && !history.hadInterruptedRenewal(node)) {
            simulation.misses.add("W-7: " + loss + ", but none of its interruptions reached the token timeout", 0);
        }
    }

    /** Finds leases that have run out, and checks the time limits. */
    void tick() {
        for (Answers answers : nodes) {
            reported(answers, answers.node.quorumState());
        }
        if (layer.isMixed()) {
            nodes.forEach(this::checkOverlap);
        }
        checkLiveness();
    }

    private void notePublishedOverlap(SimulatedNode node) {
        if (layer.isCarousel(node.id())) {
            FailoverTimes times = node.totem().lease().times();
            publishedOverlapMillis = Math.max(publishedOverlapMillis, times.overlapMillis());
        }
    }

    /** Checks V-2. */
    private void checkOverlap(Answers answers) {
        SimulatedNode node = answers.node;
        Answers rival = answers.last.quorate() ? rivalOf(answers) : null;
        if (rival == null || node.isPaused()) {
            answers.overlapSinceMillis = NEVER;
            return;
        }
        answers.overlapSinceMillis = Math.min(answers.overlapSinceMillis, simulation.nowMillis());
        long overlapMillis =
                layer.isCarousel(node.id()) ? node.totem().lease().times().overlapMillis() : publishedOverlapMillis;
        long lateMillis = simulation.nowMillis()
                - answers.overlapSinceMillis
                - history.onSlowestClockMillis(overlapMillis)
                - history.pauseMillis(node);
        if (lateMillis > 0) {
            simulation.misses.add(
                    layer.hasLease(node.id()) ? Miss.Kind.FORBIDDEN : Miss.Kind.RARE,
                    "V-2: for more than the published overlap of " + overlapMillis + " ms, isolated "
                            + describe(node, answers.last) + ", and " + describe(rival.node, rival.last),
                    lateMillis);
        }
    }

    /** Returns a quorate node whose view has a Carousel node, and from which the given node is isolated. */
    private @Nullable Answers rivalOf(Answers answers) {
        for (Answers other : nodes) {
            if (other.last.quorate()
                    && !other.last.ring().equals(answers.last.ring())
                    && isLeftBehind(answers.node, answers.last, other.last)
                    && other.last.members().stream().anyMatch(layer::isCarousel)
                    && history.isIsolated(answers.node, other.last.members())) {
                return other;
            }
        }
        return null;
    }

    /** Checks W-8. */
    private void checkLiveness() {
        long now = simulation.nowMillis();
        boolean hasFault = history.hasNetworkFault();
        boolean isExcused = history.healthyNow().isEmpty() || (hasFault && layer.isMixed());
        for (Answers answers : nodes) {
            SimulatedNode node = answers.node;
            if (isExcused || answers.last.quorate()) {
                anyQuorateMillis = now;
            }
            if (isExcused
                    || answers.last.quorate()
                    || hasFault
                    || !node.hasMajority()
                    || !history.healthyNow().contains(node)) {
                answers.contentMillis = now;
            } else if (lateMillis(answers.contentMillis) > 0) {
                simulation.misses.add(
                        "W-8: healthy node " + node.id() + " has had a majority ring for " + maxWaitMillis
                                + " ms, but is not quorate",
                        lateMillis(answers.contentMillis));
            }
        }
        if (lateMillis(anyQuorateMillis) > 0) {
            simulation.misses.add(
                    "W-8: a majority has been healthy for " + maxWaitMillis + " ms, but no node is quorate",
                    lateMillis(anyQuorateMillis));
        }
    }

    private long lateMillis(long sinceMillis) {
        return simulation.nowMillis() - Math.max(sinceMillis, history.lastChangeMillis()) - maxWaitMillis;
    }

    private static String describe(SimulatedNode node, QuorumState state) {
        return "node " + node.id() + " is quorate in ring " + state.ring() + " of " + state.members();
    }

    private Violation violation(String message) {
        return new Violation(simulation.describe(message));
    }
}
