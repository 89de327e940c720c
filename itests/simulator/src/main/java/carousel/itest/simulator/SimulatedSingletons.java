package carousel.itest.simulator;

import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Violation;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs one singleton application on the nodes, and checks G-1 to G-4. Two instances can begin to overlap only at a start,
 * so a check at each start covers every instant.
 */
public final class SimulatedSingletons {
    /** One run in this many has a witness: a node without a supervisor. */
    private static final int WITNESS_EVERY = 3;

    private static final int STOP_CHECK_MILLIS = 20;

    /** The effects of the supervisors' messages, by the message of the ring that carries them. */
    final Map<CarrierMessage, List<Consumer<SingletonGroup>>> effects = new HashMap<>();

    final Random random;
    final Set<Integer> nodeIds;

    private final Simulation simulation;
    private final Map<Integer, SimulatedSupervisor> supervisors = new TreeMap<>();
    private final Map<Integer, Long> storedTokens = new HashMap<>();
    private final int witnessId;
    private boolean hasFaults;
    private long lastToken;

    /**
     * Creates the singleton for the nodes that the simulation has now.
     *
     * @param hasFaults whether instances also exit, and supervisors also leave their group, at random
     */
    SimulatedSingletons(Simulation simulation, Random random, boolean hasFaults) {
        this.simulation = simulation;
        this.random = random;
        this.hasFaults = hasFaults;
        List<Integer> ids = simulation.nodes().stream().map(SimulatedNode::id).toList();
        nodeIds = ids.stream().collect(Collectors.toUnmodifiableSet());
        boolean hasWitness = hasFaults && ids.size() > 2 && random.nextInt(WITNESS_EVERY) == 0;
        witnessId = hasWitness ? ids.get(random.nextInt(ids.size())) : 0;
    }

    /** Starts the cpg service and the supervisor of a node's new incarnation. */
    HostedServices started(SimulatedNode node, SimulatedLoop loop, NodeLog log) {
        SingletonGroup group = new SingletonGroup(node, loop, log, this);
        if (node.id() != witnessId) {
            SimulatedSupervisor supervisor = new SimulatedSupervisor(node, loop, group.cpg(), this);
            supervisor.leaseChanged(node.totem().lease());
            supervisors.put(node.id(), supervisor);
            group.host(supervisor);
        }
        return group;
    }

    /** Removes the supervisor of a node that has died. Its guard has killed the instance, or the host is gone. */
    void ended(int nodeId) {
        supervisors.remove(nodeId);
    }

    boolean hasFaults() {
        return hasFaults;
    }

    /** Ends the random faults of instances and supervisors. */
    public void stopFaults() {
        hasFaults = false;
    }

    /** Handles the loss of a node's state directory. Tokens rise only while the nodes keep their ring sequence numbers. */
    void stateLost(int nodeId) {
        storedTokens.remove(nodeId);
        lastToken = 0;
    }

    long storedToken(int nodeId) {
        return storedTokens.getOrDefault(nodeId, 0L);
    }

    void store(int nodeId, long token) {
        storedTokens.put(nodeId, token);
    }

    long nowMillis() {
        return simulation.nowMillis();
    }

    void note(int nodeId, String what) {
        simulation.note(nodeId, what);
    }

    /** Checks G-1 and G-2 for an instance that is about to start. */
    void starting(int nodeId, long token) {
        note(nodeId, "starts the singleton with token " + token);
        supervisors.forEach((otherId, other) -> {
            if (!other.isInstanceRunning()) {
                return;
            }
            if (mayHaveMissedATakeover(otherId)) {
                awaitStop(otherId, other.instanceToken(), nodeId, token);
            } else if (mayHaveMissedATakeover(nodeId)) {
                awaitStop(nodeId, token, otherId, other.instanceToken());
            } else {
                throw violation("G-1: node " + nodeId + " starts the singleton while it runs on node " + otherId);
            }
        });
        if ((double) token <= (double) lastToken && !mayHaveMissedATakeover(nodeId)) {
            throw violation(
                    "G-2: node " + nodeId + " starts the singleton with token " + token + " after " + lastToken);
        }
        lastToken = Math.max(lastToken, token);
    }

    /** Returns whether the lease from before a hypervisor's pause can still keep a node's instance running. */
    private boolean mayHaveMissedATakeover(int nodeId) {
        long leaseMillis = Objects.requireNonNull(simulation.linkLayer()).maxLeaseMillis();
        return simulation.node(nodeId).clock().wasFrozenWithin(leaseMillis + InstanceLease.STOP_MILLIS);
    }

    /** Checks G-4: the instance of a node that was frozen stops, because another one has started. */
    private void awaitStop(int nodeId, long token, int otherId, long otherToken) {
        simulation.afterMillis(STOP_CHECK_MILLIS, () -> {
            SimulatedSupervisor supervisor = supervisors.get(nodeId);
            if (supervisor == null || !supervisor.isInstanceRunning(token)) {
                return;
            }
            if (!mayHaveMissedATakeover(nodeId)) {
                throw violation(
                        "G-4: node " + nodeId + " keeps running the singleton after its host was frozen, although node "
                                + otherId + " has run it with token " + otherToken);
            }
            awaitStop(nodeId, token, otherId, otherToken);
        });
    }

    /** Checks G-3. Call it when all nodes have been in one ring, without faults, for longer than any takeover delay. */
    public void finish(long timeoutMillis) {
        simulation.runUntil(
                "G-3: the singleton runs on a node",
                timeoutMillis,
                () -> supervisors.values().stream().anyMatch(SimulatedSupervisor::isInstanceRunning));
    }

    private Violation violation(String message) {
        return new Violation(simulation.describe(message));
    }
}
