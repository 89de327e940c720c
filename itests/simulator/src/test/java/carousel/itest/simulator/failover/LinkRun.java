package carousel.itest.simulator.failover;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.itest.simulator.RunObserver;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs a scenario with the link layer, which checks all properties, and records its rings and losses of quorum. */
final class LinkRun implements RunObserver {
    /** The scenarios begin their faults at this time, when the cluster is calm. Nothing before it is recorded. */
    private static final long FIRST_FAULT_MILLIS = 20_000;

    private static final String CLUSTER = "links 1; traffic 1/s; delay uniform 1.5..2.5 ms; at 0 start all; ";

    private record Ring(long millis, int node, List<Integer> members) {}

    private final Simulation simulation;
    private final List<Ring> rings = new ArrayList<>();
    private final Map<Integer, Long> firstLossMillis = new TreeMap<>();
    private final Set<Integer> notifiedOfALoss = new TreeSet<>();
    private final Map<Integer, Reason> quarantined = new TreeMap<>();
    private long firstQuorateViewMillis = Long.MAX_VALUE;

    private LinkRun(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Runs scenario lines that are separated by semicolons. */
    static LinkRun of(String lines) throws PlanFormatException {
        Experiment experiment = new Experiment(
                PlanReader.read(List.of((CLUSTER + lines).split(";", -1)), 0, 0), 1, new TotemComponent());
        LinkRun run = new LinkRun(experiment.simulation());
        run.simulation.addRunObserver(run);
        run.simulation.afterMillis(FIRST_FAULT_MILLIS, run::queryQuorum);
        run.simulation.afterMillis(FIRST_FAULT_MILLIS, run::queryQuarantine);
        experiment.run();
        return run;
    }

    private void queryQuorum() {
        simulation.afterMillis(10, this::queryQuorum);
        for (SimulatedNode node : simulation.nodes()) {
            if (!node.isQuorate()) {
                firstLossMillis.putIfAbsent(node.id(), simulation.nowMillis());
            }
        }
    }

    private void queryQuarantine() {
        simulation.afterMillis(500, this::queryQuarantine);
        if (simulation.node(1).isRunning()) {
            simulation
                    .node(1)
                    .totem()
                    .failoverStatus()
                    .quarantined()
                    .forEach(node -> quarantined.put(node.nodeId(), node.reason()));
        }
    }

    /** Returns the last reason of each node that node 1 has listed as quarantined. */
    Map<Integer, Reason> quarantined() {
        return quarantined;
    }

    @Override
    public void installed(SimulatedNode node, ConfigurationChange ring) {
        if (simulation.nowMillis() >= FIRST_FAULT_MILLIS) {
            rings.add(new Ring(simulation.nowMillis(), node.id(), List.copyOf(ring.members())));
        }
    }

    @Override
    public void quorumNotified(SimulatedNode node, QuorumState state) {
        if (simulation.nowMillis() >= FIRST_FAULT_MILLIS && !state.quorate()) {
            notifiedOfALoss.add(node.id());
        } else if (simulation.nowMillis() >= FIRST_FAULT_MILLIS) {
            firstQuorateViewMillis = Math.min(firstQuorateViewMillis, simulation.nowMillis());
        }
    }

    long firstQuorateViewMillis() {
        return firstQuorateViewMillis;
    }

    List<Integer> nodesNotifiedOfALoss() {
        return List.copyOf(notifiedOfALoss);
    }

    @Override
    public void delivered(SimulatedNode node, int senderNodeId) {}

    /** Returns when a ring of exactly these nodes was first installed after a time. */
    long ringMillis(long afterMillis, Integer... members) {
        return rings.stream()
                .filter(ring -> ring.millis() >= afterMillis && ring.members().equals(List.of(members)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No ring of " + List.of(members) + " in " + this))
                .millis();
    }

    /** Returns how many rings a node has installed in a period. */
    long countRings(int node, long fromMillis, long toMillis) {
        return rings.stream()
                .filter(ring -> ring.node() == node && ring.millis() >= fromMillis && ring.millis() < toMillis)
                .count();
    }

    boolean hadRingChange() {
        return !rings.isEmpty();
    }

    List<Integer> nodesThatLostQuorum() {
        return List.copyOf(firstLossMillis.keySet());
    }

    /** Returns when a node first answered "not quorate", or {@link Long#MAX_VALUE}. */
    long lossMillis(int node) {
        return firstLossMillis.getOrDefault(node, Long.MAX_VALUE);
    }

    @Override
    public String toString() {
        return rings + ", first losses of quorum " + firstLossMillis;
    }
}
