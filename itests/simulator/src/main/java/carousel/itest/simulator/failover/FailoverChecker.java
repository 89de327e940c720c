package carousel.itest.simulator.failover;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.RunObserver;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Checks the properties of failure detection that concern rings and deliveries: W-1 to W-5, W-7 and W-9. */
public final class FailoverChecker implements RunObserver {
    private static final long TICK_MILLIS = 20;

    /** A node that loses messages first gives the link layer this long to lower its MTU (protocol rule Q-7). */
    private static final long MTU_ADAPTATION_MILLIS = 2000;

    /** A node that a majority ring has left out, and that still has an older majority ring. */
    private record Straggler(SimulatedNode node, RingId oldRing, ConfigurationChange newRing, long sinceMillis) {}

    private final Simulation simulation;
    private final LinkLayer layer;
    private final TotemSettings settings;
    private final FaultHistory history;
    private final QuorumChecker quorum;
    private final boolean hasDominantNode;
    private final List<Straggler> stragglers = new ArrayList<>();

    /** The nodes whose latest ring had a majority. */
    private final Set<Integer> inMajority = new HashSet<>();

    private RingId majorityRing = RingId.NONE;
    private List<Integer> majority = List.of();
    private long progressMillis;
    private long longestStallMillis;

    /** Whether a join message has listed a failed node since all nodes were last in one ring. */
    private boolean hasAccusation;

    /** Whether the first such message came from a daemon that has had a consensus timeout. */
    private boolean isTimeoutOfOtherSoftware;

    private FailoverChecker(Simulation simulation, LinkLayer layer, TotemSettings settings) {
        this.simulation = simulation;
        this.layer = layer;
        this.settings = settings;
        history = new FaultHistory(simulation, layer, settings);
        quorum = new QuorumChecker(simulation, layer, history, maxRecoveryMillis());
        hasDominantNode = layer.votes().keySet().stream().anyMatch(id -> layer.isMajority(List.of(id)));
    }

    /** Begins to check a simulation whose nodes have all been added. */
    public static FailoverChecker attach(Simulation simulation, LinkLayer layer, TotemSettings settings) {
        FailoverChecker checker = new FailoverChecker(simulation, layer, settings);
        simulation.addRunObserver(checker);
        if (layer.isMixed()) {
            simulation.observe(checker::sent);
        }
        checker.tick();
        return checker;
    }

    /** Returns the longest time for which a healthy majority existed, but no majority delivered its messages. */
    public long longestStallMillis() {
        return longestStallMillis;
    }

    @Override
    public void faultsChanged() {
        history.changed();
    }

    @Override
    public void delivered(SimulatedNode node, int senderNodeId) {
        if (node.hasMajority()) {
            progressMillis = simulation.nowMillis();
        }
        history.delivered(node, senderNodeId);
    }

    @Override
    public void quorumReported(SimulatedNode node, QuorumState state) {
        quorum.reported(node, state);
    }

    @Override
    public void quorumNotified(SimulatedNode node, QuorumState state) {
        quorum.notified(node, state);
    }

    @Override
    public void installed(SimulatedNode node, ConfigurationChange ring) {
        history.update();
        if (!layer.isMajority(ring.members())) {
            if (inMajority.remove(node.id())) {
                checkBlame(node, "lost its majority in", ring);
            }
            return;
        }
        inMajority.add(node.id());
        if (!ring.ring().equals(majorityRing)) {
            for (SimulatedNode other : simulation.nodes()) {
                if (other.isRunning() && !ring.members().contains(other.id())) {
                    leftOut(other, ring);
                }
            }
            majorityRing = ring.ring();
            majority = List.copyOf(ring.members());
        }
    }

    private void leftOut(SimulatedNode node, ConfigurationChange ring) {
        quorum.leftOut(node, ring.ring());
        if (majority.contains(node.id())) {
            checkBlame(node, "was evicted by", ring);
            checkCorosyncSchedule(node, ring);
        }
        if (!layer.isMixed() && node.hasMajority()) {
            stragglers.add(new Straggler(node, node.ring(), ring, simulation.nowMillis()));
        }
    }

    /** Checks W-1, and W-7 for the membership. */
    private void checkBlame(SimulatedNode node, String event, ConfigurationChange ring) {
        if (history.canAffectHealthyNodes() || isTimeoutOfOtherSoftware) {
            return;
        }
        if (history.blameless().contains(node)) {
            String reason =
                    history.pauseMillis(node) > 0 ? "none of its pauses reached the token timeout" : "it had no fault";
            miss(0, "W-1: node %d %s ring %s of %s, but %s", node.id(), event, ring.ring(), ring.members(), reason);
        } else if (history.hadOnlyInterruptions(node)) {
            miss(
                    0,
                    "W-7: node %d %s ring %s of %s, but none of its interruptions reached the token timeout",
                    node.id(),
                    event,
                    ring.ring(),
                    ring.members());
        }
    }

    /**
     * Records which node starts an eviction. Daemons accuse a member at their first consensus timeout, even if several
     * short pauses explain it. Totem then forms no ring with both nodes.
     */
    private void sent(int from, ByteBuffer datagram) {
        if (!hasAccusation && Header.type(datagram, 0) == MessageType.JOIN && Join.failedEntries(datagram, 0) > 0) {
            hasAccusation = true;
            isTimeoutOfOtherSoftware = !layer.hasLease(from)
                    && simulation.node(from).totem().statistics().getOrDefault(RingCounter.CONSENSUS_TIMEOUTS, 0L) > 0;
        }
    }

    /** Checks W-3. A node that starts or stops makes even daemons gather before the token timeout. */
    private void checkCorosyncSchedule(SimulatedNode node, ConfigurationChange ring) {
        boolean hasCorosyncTimes = layer.times().usesBoth() ? !layer.isCarousel(node.id()) : !layer.hasLease(node.id());
        if (!hasCorosyncTimes || history.hadStartOrStop() || !history.isIsolated(node, ring.members())) {
            return;
        }
        // The token timer may have started one hold time before the fault.
        long earliestMillis = history.onFastestClockMillis(
                settings.tokenMillis() + settings.consensusMillis() - settings.tokenRetransmitMillis());
        long millis = simulation.nowMillis() - history.firstFaultMillis();
        if (millis < earliestMillis) {
            throw new Violation(simulation.describe(String.format(
                    Locale.ROOT,
                    "W-3: daemon %d was evicted by ring %s %d ms after the first fault; Corosync needs at least %d ms",
                    node.id(),
                    ring.ring(),
                    millis,
                    earliestMillis)));
        }
    }

    private void tick() {
        simulation.afterMillis(TICK_MILLIS, this::tick);
        history.update();
        if (hasAccusation && simulation.isOneView()) {
            hasAccusation = false;
            isTimeoutOfOtherSoftware = false;
        }
        stragglers.removeIf(straggler -> !straggler.node().isRunning()
                || !straggler.node().ring().equals(straggler.oldRing())
                || !history.isIsolated(straggler.node(), straggler.newRing().members()));
        stragglers.forEach(this::checkSkew);
        checkProgress();
        checkReturn();
        quorum.tick();
    }

    /** Checks W-2. */
    private void checkSkew(Straggler straggler) {
        long evictionMillis = layer.times().longestMillis();
        long driftMillis = history.onSlowestClockMillis(evictionMillis) - history.onFastestClockMillis(evictionMillis);
        long maxSkewMillis = layer.baseTokenMillis() / 3 + driftMillis + history.pauseMillis(straggler.node());
        long lateMillis = simulation.nowMillis() - straggler.sinceMillis() - maxSkewMillis;
        if (!straggler.node().isPaused() && lateMillis > 0) {
            miss(
                    lateMillis,
                    "W-2: isolated node %d still has the majority ring %s, %d ms after ring %s was formed without it",
                    straggler.node().id(),
                    straggler.oldRing(),
                    maxSkewMillis,
                    straggler.newRing().ring());
        }
    }

    /** Checks W-4 and W-5. */
    private void checkProgress() {
        List<SimulatedNode> healthy = history.healthyNow();
        if (healthy.isEmpty() || isIdle(healthy)) {
            progressMillis = simulation.nowMillis();
        }
        longestStallMillis = Math.max(longestStallMillis, simulation.nowMillis() - progressMillis);
        long stallMillis = simulation.nowMillis() - Math.max(progressMillis, history.lastChangeMillis());
        long evictionMillis = layer.times().longestMillis();
        long detectionMillis = simulation.network.paths.hadMessageFilter()
                ? Math.max(evictionMillis, MTU_ADAPTATION_MILLIS)
                : evictionMillis;
        // A filter shows only while the token rotates, so its detection begins after the failover for another fault.
        long filterMillis = simulation.network.paths.hasMessageFilter() && history.hadTokenLoss() ? detectionMillis : 0;
        long maxStallMillis = history.onSlowestClockMillis(detectionMillis + evictionMillis + filterMillis);
        if (stallMillis > maxStallMillis
                && !layer.isMixed()
                && !history.healthyThroughout().isEmpty()) {
            miss(
                    stallMillis - maxStallMillis,
                    "W-5: nodes %s are a healthy majority, but no majority has delivered a message for %d ms",
                    ids(history.healthyThroughout()),
                    maxStallMillis);
        }
        if (stallMillis > maxRecoveryMillis() && !(layer.isMixed() && history.hasNetworkFault())) {
            simulation.misses.add(
                    isNamedStall(healthy) ? Miss.Kind.NAMED_STALL : Miss.Kind.FORBIDDEN,
                    "W-4: nodes " + ids(healthy) + " have been a healthy majority for " + maxRecoveryMillis()
                            + " ms, but no majority delivers messages",
                    stallMillis - maxRecoveryMillis());
        }
    }

    /** Returns whether the faults are one of the cases of W-4 that the release criterion names. */
    private boolean isNamedStall(List<SimulatedNode> healthy) {
        boolean needsFilteredNode = simulation.network.paths.hasMessageFilter()
                && healthy.stream()
                        .noneMatch(node -> layer.isMajority(node.members().stream()
                                .filter(ids(healthy)::contains)
                                .toList()));
        boolean daemonsLackANode = layer.isMajority(layer.votes().keySet().stream()
                        .filter(id -> !layer.hasLease(id))
                        .toList())
                && !simulation.nodes().stream().allMatch(SimulatedNode::isRunning);
        return needsFilteredNode || daemonsLackANode || simulation.network.isImpairedEverywhere(0);
    }

    /** The links come up within one token timeout. Two attempts to form a ring may then fail. */
    private long maxRecoveryMillis() {
        return settings.tokenMillis() + 2 * (settings.tokenMillis() + settings.consensusMillis());
    }

    /** Checks W-9. A node with a majority of its own stays quorate in an outage, and may then quarantine the others. */
    private void checkReturn() {
        long maxMillis = history.onSlowestClockMillis(
                settings.tokenMillis() + 2 * layer.times().longestMillis());
        long lateMillis = simulation.nowMillis() - history.lastChangeMillis() - maxMillis;
        if (history.hadOnlyTotalOutages()
                && !history.hasNetworkFault()
                && !layer.isMixed()
                && !hasDominantNode
                && lateMillis > 0
                && !simulation.isOneView()) {
            miss(
                    lateMillis,
                    "W-9: the nodes are not in one ring %d ms after an outage of the whole network",
                    maxMillis);
        }
    }

    /** Returns whether some of these nodes have a working majority ring, and none of them waits for a message there. */
    private boolean isIdle(List<SimulatedNode> healthy) {
        boolean hasRing = false;
        for (SimulatedNode node : healthy) {
            if (node.hasMajority() && (!node.isSynchronised() || node.backlog() + node.undelivered() > 0)) {
                return false;
            }
            hasRing |= node.hasMajority();
        }
        for (SimulatedNode node : healthy) {
            if (node.hasMajority() && node.status().state() != RingState.OPERATIONAL) {
                return false;
            }
        }
        return hasRing;
    }

    private static List<Integer> ids(List<SimulatedNode> nodes) {
        return nodes.stream().map(SimulatedNode::id).toList();
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency of this project
    private void miss(long lateMillis, String format, Object... values) {
        simulation.misses.add(String.format(Locale.ROOT, format, values), lateMillis);
    }
}
