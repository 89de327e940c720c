package carousel.itest.simulator.failover;

import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.PathFaults.Quality;
import carousel.itest.simulator.SimulatedNetwork;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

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

    private static final long NEVER = Long.MAX_VALUE;

    private final Simulation simulation;
    private final List<SimulatedNode> nodes;
    private final int links;
    private final long toleratedPauseMillis;
    private final long linkUpMillis;
    private final double toleratedLoss;
    private final long[] pausedSinceMillis;
    private final int[] incarnations;
    private final BitSet stopped = new BitSet();

    /** Faults of the network, and stopped nodes. */
    private FaultGraph current;

    private FaultGraph recorded;
    private final long[] totalPauseMillis;
    private final BitSet longPauses = new BitSet();
    private boolean hadNetworkFault;
    private boolean hadStartOrStop = true;
    private long firstFaultMillis;
    private long lastChangeMillis;
    private long calmSinceMillis = NEVER;
    private boolean isOutdated = true;

    private BitSet healthyNow = new BitSet();
    private BitSet healthyThroughout = new BitSet();

    FaultHistory(Simulation simulation, LinkLayer layer, TotemSettings settings) {
        this.simulation = simulation;
        links = layer.links();
        // With explicit timeouts, Corosync's timers can evict first. They start at the last token, before the pause.
        toleratedPauseMillis =
                Math.max(layer.baseTokenMillis(), layer.evictionMillis() - settings.tokenRetransmitMillis());
        toleratedLoss = layer.daemons().isEmpty() ? TOLERATED_LOSS : 0;
        linkUpMillis = settings.tokenMillis();
        nodes = List.copyOf(simulation.nodes());
        pausedSinceMillis = new long[nodes.size()];
        Arrays.fill(pausedSinceMillis, NEVER);
        totalPauseMillis = new long[nodes.size()];
        incarnations = new int[nodes.size()];
        current = new FaultGraph(nodes.size());
        recorded = new FaultGraph(nodes.size());
        for (int node = 0; node < nodes.size(); node++) {
            recorded.addNode(node);
        }
    }

    /** Notes an action of the scenario. */
    void changed() {
        isOutdated = true;
        firstFaultMillis = Math.min(firstFaultMillis, simulation.nowMillis());
        updateNodes();
    }

    /** Brings the record up to date. Call it frequently, and before each query. */
    void update() {
        long now = simulation.nowMillis();
        updateNodes();
        if (isOutdated) {
            lastChangeMillis = now;
            calmSinceMillis = NEVER;
            evaluate();
        }
        if (hasNetworkFault() || isAnyPaused() || !simulation.isOneView()) {
            calmSinceMillis = NEVER;
        } else if (calmSinceMillis == NEVER) {
            calmSinceMillis = now;
        } else if (firstFaultMillis != NEVER
                && now - calmSinceMillis >= CALM_MILLIS + (hadNetworkFault ? linkUpMillis : 0)) {
            forget();
        }
    }

    private void updateNodes() {
        long now = simulation.nowMillis();
        for (int i = 0; i < nodes.size(); i++) {
            SimulatedNode node = nodes.get(i);
            if (node.isRunning() == stopped.get(i) || node.log().incarnation != incarnations[i]) {
                stopped.set(i, !node.isRunning());
                incarnations[i] = node.log().incarnation;
                recorded.addNode(i);
                hadStartOrStop = true;
                isOutdated = true;
            }
            if (node.isPaused() && pausedSinceMillis[i] == NEVER) {
                pausedSinceMillis[i] = now;
                isOutdated = true;
            } else if (!node.isPaused() && pausedSinceMillis[i] != NEVER) {
                long millis = now - pausedSinceMillis[i];
                totalPauseMillis[i] += Math.max(1, millis);
                longPauses.set(i, longPauses.get(i) || millis > toleratedPauseMillis - RESUME_MILLIS);
                pausedSinceMillis[i] = NEVER;
                isOutdated = true;
            }
        }
    }

    private void evaluate() {
        isOutdated = false;
        hadNetworkFault |= hasNetworkFault();
        current = new FaultGraph(nodes.size());
        stopped.stream().forEach(current::addNode);
        for (int first = 0; first < nodes.size(); first++) {
            for (int second = 0; second < first; second++) {
                if (quality(nodes.get(first), nodes.get(second)) != Quality.HEALTHY) {
                    current.addPath(first, second);
                }
            }
        }
        recorded.addAll(current);
        FaultGraph now = copy(current);
        FaultGraph throughout = copy(recorded);
        for (int node = 0; node < nodes.size(); node++) {
            if (pausedSinceMillis[node] != NEVER) {
                now.addNode(node);
            }
            if (pauseMillis(node) > 0) {
                throughout.addNode(node);
            }
        }
        healthyNow = now.healthyMajority();
        healthyThroughout = throughout.healthyMajority();
    }

    private void forget() {
        recorded = new FaultGraph(nodes.size());
        Arrays.fill(totalPauseMillis, 0);
        longPauses.clear();
        hadNetworkFault = false;
        hadStartOrStop = false;
        firstFaultMillis = NEVER;
        evaluate();
    }

    private FaultGraph copy(FaultGraph graph) {
        FaultGraph copy = new FaultGraph(nodes.size());
        copy.addAll(graph);
        return copy;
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
        return nodes.stream().anyMatch(node -> node.isRunning() && node.isPaused());
    }

    /** Returns a majority that is healthy at the moment, or an empty list. */
    List<SimulatedNode> healthyNow() {
        return select(healthyNow);
    }

    /** Returns a majority that has been healthy since the cluster was last calm, or an empty list. */
    List<SimulatedNode> healthyThroughout() {
        return select(healthyThroughout);
    }

    /** Returns the nodes on which no recorded fault can be blamed. Pauses below the token timeout are not faults. */
    List<SimulatedNode> blameless() {
        FaultGraph graph = copy(recorded);
        for (int node = 0; node < nodes.size(); node++) {
            if (longPauses.get(node) || simulation.nowMillis() - toleratedPauseMillis >= pausedSinceMillis[node]) {
                graph.addNode(node);
            }
        }
        return select(graph.blameless());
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
        return pauseMillis(nodes.indexOf(node));
    }

    private long pauseMillis(int node) {
        long since = pausedSinceMillis[node];
        return totalPauseMillis[node] + (since == NEVER ? 0 : Math.max(1, simulation.nowMillis() - since));
    }

    boolean hadNetworkFault() {
        return hadNetworkFault;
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

    private List<SimulatedNode> select(BitSet indexes) {
        return indexes.stream().mapToObj(nodes::get).toList();
    }
}
