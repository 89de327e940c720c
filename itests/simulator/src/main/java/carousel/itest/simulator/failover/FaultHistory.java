package carousel.itest.simulator.failover;

import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.PathFaults.Quality;
import carousel.itest.simulator.SimulatedNetwork;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Records the faults that were really injected, independently of what the nodes believe. A fault has effects after its
 * end, so it stays on record until the cluster has been calm for a while: one ring, and no fault in the network.
 */
final class FaultHistory {
    /** knet treats a link as new for ten seconds. */
    private static final long CALM_MILLIS = 12_000;

    /** A node that resumes this shortly before the token timeout may be unable to answer in time. */
    private static final long RESUME_MILLIS = 300;

    /** The uniform loss that is not a fault. Corosync's timing tolerates none, because a lost ping takes a link down. */
    private static final double TOLERATED_LOSS = 0.05;

    /** A node that resumes from a suspend has new promises within this time, unless it cannot reach a majority. */
    private static final long RENEWAL_MILLIS = 1000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Simulation simulation;
    private final List<SimulatedNode> nodes;
    private final Map<Integer, Integer> indexes = new HashMap<>();
    private final long[] votes;
    private final int links;
    private final boolean isMixed;
    private final long baseTokenMillis;
    private final long toleratedPauseMillis;
    private final long toleratedInterruptionMillis;
    private final long linkUpMillis;
    private final long toleratedSeriesMillis;
    private final long daemonRecoveryMillis;
    private final double toleratedLoss;
    private final long[] pausedSinceMillis;
    private final int[] incarnations;
    private final BitSet stopped = new BitSet();

    /** Faults of the network, and stopped nodes. */
    private final FaultGraph recorded;

    /** The nodes that have started or stopped since the cluster was last calm. */
    private final FaultGraph restarts;

    private final Interruptions interruptions;
    private final long[] totalPauseMillis;
    private final BitSet longPauses = new BitSet();
    private final BitSet suspended = new BitSet();

    /** Until when each node may still be renewing its lease after a suspend. */
    private final long[] renewingUntilMillis;

    private final BitSet interruptedRenewals = new BitSet();
    private boolean hadNetworkFault;
    private boolean hadPartialFault;

    /** Whether a path has been cut or a node paused since the cluster was last calm. */
    private boolean hadCutOrPause;

    private boolean hadStartOrStop = true;
    private double fastestClockRate = 1;
    private double slowestClockRate = 1;
    private long firstFaultMillis;
    private long lastChangeMillis;
    private long calmSinceMillis = NEVER;
    private boolean isOutdated = true;

    private List<SimulatedNode> healthyNow = List.of();
    private List<SimulatedNode> healthyThroughout = List.of();

    FaultHistory(Simulation simulation, LinkLayer layer, TotemSettings settings) {
        this.simulation = simulation;
        links = layer.links();
        baseTokenMillis = layer.baseTokenMillis();
        isMixed = layer.isMixed();
        // With explicit timeouts, Corosync's timers can evict first. They start at the last token, before the pause.
        toleratedPauseMillis =
                Math.max(layer.baseTokenMillis(), layer.times().shortestMillis() - settings.tokenRetransmitMillis());
        // A daemon's links need at least one ping interval to come up again, which is a quarter of the token timeout.
        toleratedInterruptionMillis = layer.times().isOnlyTolerant()
                ? Math.max(baseTokenMillis, layer.times().tolerantMillis() - settings.tokenMillis() / 4)
                : baseTokenMillis;
        toleratedLoss = isMixed ? 0 : TOLERATED_LOSS;
        linkUpMillis = settings.tokenMillis();
        toleratedSeriesMillis = layer.times().startsTolerant() || layer.times().usesBoth()
                ? layer.times().tolerantMillis() - settings.tokenMillis() / 4
                : NEVER;
        // A daemon needs three pings, each of which can wait for a heartbeat of 200 ms.
        daemonRecoveryMillis = 3 * (settings.tokenMillis() / 4 + 200);
        nodes = List.copyOf(simulation.nodes());
        pausedSinceMillis = new long[nodes.size()];
        Arrays.fill(pausedSinceMillis, NEVER);
        totalPauseMillis = new long[nodes.size()];
        renewingUntilMillis = new long[nodes.size()];
        incarnations = new int[nodes.size()];
        votes = nodes.stream()
                .mapToLong(node -> layer.votes().getOrDefault(node.id(), 0L))
                .toArray();
        recorded = new FaultGraph(votes);
        restarts = new FaultGraph(votes);
        interruptions = new Interruptions(votes);
        for (int node = 0; node < nodes.size(); node++) {
            indexes.put(nodes.get(node).id(), node);
            restarts.addNode(node);
        }
    }

    /** Notes an action of the scenario. */
    void changed() {
        isOutdated = true;
        firstFaultMillis = Math.min(firstFaultMillis, simulation.nowMillis());
        updateNodes();
        for (SimulatedNode node : nodes) {
            fastestClockRate = Math.max(fastestClockRate, 1 + node.clock().drift());
            slowestClockRate = Math.min(slowestClockRate, 1 + node.clock().drift());
        }
    }

    /** Notes that a node has delivered a message. */
    void delivered(SimulatedNode node, int senderNodeId) {
        if (node.hasMajority() && !isOutdated) {
            interruptions.delivered(index(node.id()), index(senderNodeId));
        }
    }

    /** Brings the record up to date. Call it frequently, and before each query. */
    void update() {
        long now = simulation.nowMillis();
        updateNodes();
        updateInterruptions();
        if (isOutdated) {
            lastChangeMillis = now;
            calmSinceMillis = NEVER;
            evaluate();
            updateInterruptions();
        }
        if (firstFaultMillis == NEVER) {
            return;
        }
        if (hasNetworkFault() || isAnyPaused() || !simulation.isOneView()) {
            calmSinceMillis = NEVER;
        } else if (calmSinceMillis == NEVER) {
            calmSinceMillis = now;
        } else if (now - calmSinceMillis >= CALM_MILLIS + (hadNetworkFault ? linkUpMillis : 0)) {
            forget();
        }
    }

    private void updateInterruptions() {
        interruptions.update(
                simulation.nowMillis(),
                onFastestClockMillis(toleratedInterruptionMillis) - RESUME_MILLIS,
                toleratedInterruptionMillis);
        if (toleratedSeriesMillis != NEVER) {
            interruptions.updateSeries(
                    simulation.nowMillis(),
                    onFastestClockMillis(toleratedSeriesMillis) - RESUME_MILLIS,
                    onSlowestClockMillis(daemonRecoveryMillis) + RESUME_MILLIS,
                    onFastestClockMillis(2 * baseTokenMillis / 3) - RESUME_MILLIS);
        }
    }

    private void updateNodes() {
        long now = simulation.nowMillis();
        for (int i = 0; i < nodes.size(); i++) {
            SimulatedNode node = nodes.get(i);
            boolean isStopped = !node.isRunning() || node.isLeaving();
            if (isStopped != stopped.get(i) || node.log().incarnation != incarnations[i]) {
                stopped.set(i, isStopped);
                incarnations[i] = node.log().incarnation;
                restarts.addNode(i);
                hadStartOrStop = true;
                isOutdated = true;
            }
            if (node.clock().isSuspended()) {
                suspended.set(i);
                renewingUntilMillis[i] = now + RENEWAL_MILLIS;
            }
            if (node.isPaused() && pausedSinceMillis[i] == NEVER) {
                pausedSinceMillis[i] = now;
                isOutdated = true;
            } else if (!node.isPaused() && pausedSinceMillis[i] != NEVER) {
                long millis = now - pausedSinceMillis[i];
                totalPauseMillis[i] += Math.max(1, millis);
                longPauses.set(
                        i, longPauses.get(i) || millis > onFastestClockMillis(toleratedPauseMillis) - RESUME_MILLIS);
                pausedSinceMillis[i] = NEVER;
                isOutdated = true;
            }
        }
    }

    private void evaluate() {
        isOutdated = false;
        hadNetworkFault |= hasNetworkFault();
        FaultGraph now = new FaultGraph(votes);
        FaultGraph cutsAndPauses = new FaultGraph(votes);
        stopped.stream().forEach(now::addNode);
        int cuts = 0;
        for (int first = 0; first < nodes.size(); first++) {
            for (int second = 0; second < first; second++) {
                Quality quality = quality(nodes.get(first), nodes.get(second));
                if (quality == Quality.CUT) {
                    cutsAndPauses.addPath(first, second);
                    cuts++;
                } else if (quality == Quality.IMPAIRED) {
                    now.addPath(first, second);
                }
            }
        }
        hadPartialFault |= isAnyPaused() || (hasNetworkFault() && 2 * cuts < nodes.size() * (nodes.size() - 1));
        hadCutOrPause |= cuts > 0 || isAnyPaused();
        FaultGraph lasting = now.copy();
        lasting.addAll(restarts);
        recorded.addAll(lasting);
        recorded.addAll(cutsAndPauses);
        interruptions.cutsChanged(cutsAndPauses, simulation.nowMillis());
        for (int node = 0; node < nodes.size(); node++) {
            if (pausedSinceMillis[node] != NEVER) {
                cutsAndPauses.addNode(node);
            }
        }
        interruptions.changed(cutsAndPauses, lasting, simulation.nowMillis());
        now.addAll(cutsAndPauses);
        healthyNow = select(now.healthyMajority());
        healthyThroughout = select(recordedWithPauses().healthyMajority());
        for (int node = 0; node < nodes.size(); node++) {
            if (simulation.nowMillis() < renewingUntilMillis[node]
                    && !nodes.get(node).clock().isSuspended()
                    && !healthyNow.contains(nodes.get(node))) {
                interruptedRenewals.set(node);
            }
        }
    }

    private FaultGraph recordedWithPauses() {
        FaultGraph graph = recorded.copy();
        for (int node = 0; node < nodes.size(); node++) {
            if (pauseMillis(node) > 0) {
                graph.addNode(node);
            }
        }
        return graph;
    }

    private void forget() {
        recorded.clear();
        restarts.clear();
        interruptions.forget();
        Arrays.fill(totalPauseMillis, 0);
        longPauses.clear();
        suspended.clear();
        interruptedRenewals.clear();
        hadNetworkFault = false;
        hadPartialFault = false;
        hadCutOrPause = false;
        hadStartOrStop = false;
        firstFaultMillis = NEVER;
        evaluate();
    }

    /** Returns the quality of the worse direction between two nodes. */
    private Quality quality(SimulatedNode first, SimulatedNode second) {
        SimulatedNetwork network = simulation.network;
        Quality there = network.paths.quality(first.id(), second.id(), links);
        Quality back = network.paths.quality(second.id(), first.id(), links);
        Quality worse = there.compareTo(back) > 0 ? there : back;
        return worse == Quality.HEALTHY && network.isImpairedEverywhere(toleratedLoss) ? Quality.IMPAIRED : worse;
    }

    boolean hasNetworkFault() {
        return simulation.network.paths.exist() || simulation.network.isImpairedEverywhere(toleratedLoss);
    }

    private boolean isAnyPaused() {
        for (int i = 0; i < nodes.size(); i++) {
            if (pausedSinceMillis[i] != NEVER && nodes.get(i).isRunning()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a majority that is healthy at the moment, or an empty list. */
    List<SimulatedNode> healthyNow() {
        return healthyNow;
    }

    /** Returns a majority that has been healthy since the cluster was last calm, or an empty list. */
    List<SimulatedNode> healthyThroughout() {
        return healthyThroughout;
    }

    /** Returns the nodes on which no recorded fault can be blamed. Pauses below the token timeout are not faults. */
    List<SimulatedNode> blameless() {
        FaultGraph graph = recorded.copy();
        for (int node = 0; node < nodes.size(); node++) {
            if (longPauses.get(node)
                    || simulation.nowMillis() - onFastestClockMillis(toleratedPauseMillis) >= pausedSinceMillis[node]) {
                graph.addNode(node);
            }
        }
        return select(graph.blameless());
    }

    /** Returns whether no recorded fault or pause can be blamed on a node. */
    boolean isFaultless(SimulatedNode node) {
        return recordedWithPauses().blameless().get(index(node.id()));
    }

    /** Returns whether nothing but short interruptions and pauses can be blamed on a node. */
    boolean hadOnlyInterruptions(SimulatedNode node) {
        return interruptions.blameless().get(index(node.id()));
    }

    /** Returns whether all faults since the cluster was last calm were outages of the whole network. */
    boolean hadOnlyTotalOutages() {
        return hadNetworkFault && !hadPartialFault && !hadStartOrStop;
    }

    /** Returns the real time in which the fastest clock of the run has advanced by this time. */
    long onFastestClockMillis(long millis) {
        return (long) (millis / fastestClockRate);
    }

    /** Returns the real time in which the slowest clock of the run has advanced by this time. */
    long onSlowestClockMillis(long millis) {
        return (long) (millis / slowestClockRate);
    }

    /** Returns whether a node's host has been suspended since the cluster was last calm. */
    boolean wasSuspended(SimulatedNode node) {
        return suspended.get(index(node.id()));
    }

    /** Returns whether a node was in no healthy majority just after a suspend, since the cluster was last calm. */
    boolean hadInterruptedRenewal(SimulatedNode node) {
        return interruptedRenewals.get(index(node.id()));
    }

    /** Returns whether a node can exchange packets with none of these nodes, not even through a third one. */
    boolean isIsolated(SimulatedNode node, List<Integer> from) {
        return nodes.stream()
                .filter(near -> near == node || (near.isRunning() && quality(node, near) != Quality.CUT))
                .allMatch(near -> from.stream()
                        .allMatch(id -> id != near.id() && quality(near, simulation.node(id)) == Quality.CUT));
    }

    /** Returns how long a node has been paused since the cluster was last calm. */
    long pauseMillis(SimulatedNode node) {
        return pauseMillis(index(node.id()));
    }

    private long pauseMillis(int node) {
        long since = pausedSinceMillis[node];
        return totalPauseMillis[node] + (since == NEVER ? 0 : Math.max(1, simulation.nowMillis() - since));
    }

    /**
     * Returns whether a fault can cost healthy nodes their membership. In a mixed ring, Corosync's membership protocol
     * can drop them after anything but a pause.
     */
    boolean canAffectHealthyNodes() {
        return isMixed && (hadNetworkFault || hadStartOrStop);
    }

    /** Returns whether a fault that stops the token has occurred since the cluster was last calm. */
    boolean hadTokenLoss() {
        return hadCutOrPause || hadStartOrStop || !stopped.isEmpty();
    }

    boolean hadStartOrStop() {
        return hadStartOrStop;
    }

    /** Returns the time of the first action since the cluster was last calm. */
    long firstFaultMillis() {
        return firstFaultMillis;
    }

    /** Returns when a fault last began or ended. */
    long lastChangeMillis() {
        return lastChangeMillis;
    }

    private int index(int nodeId) {
        return Objects.requireNonNull(indexes.get(nodeId));
    }

    private List<SimulatedNode> select(BitSet selected) {
        return selected.stream().mapToObj(nodes::get).toList();
    }
}
