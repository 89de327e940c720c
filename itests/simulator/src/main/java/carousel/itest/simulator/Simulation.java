package carousel.itest.simulator;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.loop.EventLoop;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ClockOrigins;
import carousel.itest.simulator.check.Checker;
import carousel.itest.simulator.check.Misses;
import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.check.WireChecker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The nodes, network and clock of a simulation. The seed determines the whole run. */
public final class Simulation {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** A failure report describes at most this many nodes. */
    private static final int MAX_DESCRIBED = 16;

    /** Derives a second generator from the seed, so that the quorum check draws no numbers from {@link #random}. */
    private static final long VOTES = 0x766f746573L;

    private static final long VOTE_FILE = 0x66696c65L;
    private static final long SATELLITES = 0x736174L;
    private static final long SINGLETONS = 0x73616dL;

    /** The source of all randomness. */
    public final Random random;
    /** The network between the nodes. */
    public final SimulatedNetwork network;
    /** Checks each event when it happens. */
    public final Checker checker = new Checker(this::describe);
    /** The missed time limits. */
    public final Misses misses = new Misses(this::describe);

    /** Checks the datagrams that the nodes send. */
    public final WireChecker wire = checker.wire();

    private final VirtualTime time = new VirtualTime();
    private final Map<Integer, SimulatedNode> nodes = new TreeMap<>(Integer::compareUnsigned);
    private final List<WireObserver> observers = new ArrayList<>();
    private final List<RunObserver> runObservers = new ArrayList<>();
    private final TotemFactory factory;
    private final long seed;
    private @Nullable LinkLayer linkLayer;
    private @Nullable Trace trace;
    private @Nullable QuorumCheck votes;
    private @Nullable SimulatedSatellites satellites;
    private @Nullable SimulatedSingletons singletons;

    /** Creates a simulation without nodes. */
    public Simulation(long seed, TotemFactory factory) {
        this.seed = seed;
        this.factory = factory;
        random = new Random(seed);
        network = new SimulatedNetwork(time, new Random(seed ^ 0x5DEECE66DL));
    }

    /** Makes the nodes that start from now on run knet below the ring, and these quorum services with fixed votes. */
    public void useLinkLayer(LinkLayer layer, Supplier<VoteCounter> counters) {
        linkLayer = layer;
        nodes.values().forEach(node -> node.setDetection(layer.times().initial()));
        VoteFile file = new VoteFile(() -> VoteFile.votes(layer.votes(), null, false, false));
        votes = new QuorumCheck(this, counters, file, new Random(seed ^ VOTES));
    }

    /** Returns whether these nodes have more than half of the votes. Without the link layer, each node counts once. */
    public boolean isMajority(Collection<Integer> nodeIds) {
        return linkLayer == null ? nodeIds.size() > nodes.size() / 2 : linkLayer.isMajority(nodeIds);
    }

    @Nullable
    LinkLayer linkLayer() {
        return linkLayer;
    }

    /** Adds an observer of rings, deliveries and faults. */
    public void addRunObserver(RunObserver observer) {
        runObservers.add(observer);
    }

    /** Notifies the observers that an action has been applied. */
    public void faultsChanged() {
        runObservers.forEach(RunObserver::faultsChanged);
    }

    /** Returns the id of the node whose event loop is running a task, or 0. */
    public int activeNode() {
        return time.activeNode;
    }

    /** Makes nodes that start from now on run the quorum service with this configuration, and checks V-1. */
    public void countVotes(VoteFile file) {
        votes = new QuorumCheck(this, VoteCounter::real, file, new Random(seed ^ VOTES));
        votes.scheduleReload();
    }

    /** Makes nodes that start from now on run these quorum services with random configurations, and checks V-1. */
    public void countVotes(Supplier<VoteCounter> counters) {
        VoteFile file = VoteFile.random(nodes.keySet(), new Random(seed ^ VOTE_FILE));
        votes = new QuorumCheck(this, counters, file, new Random(seed ^ VOTES));
        votes.scheduleReload();
    }

    @Nullable
    QuorumCheck votes() {
        return votes;
    }

    /** Adds satellites. Nodes that start from now on act as their parents. */
    public SimulatedSatellites addSatellites(int count) {
        SimulatedSatellites added = new SimulatedSatellites(this, time, count, new Random(seed ^ SATELLITES));
        satellites = added;
        return added;
    }

    @Nullable
    SimulatedSatellites satellites() {
        return satellites;
    }

    /** Makes nodes with the link layer that start from now on run a singleton, with or without random faults. */
    public SimulatedSingletons addSingleton(boolean hasFaults) {
        SimulatedSingletons added = new SimulatedSingletons(this, new Random(seed ^ SINGLETONS), hasFaults);
        singletons = added;
        return added;
    }

    @Nullable
    SimulatedSingletons singletons() {
        return singletons;
    }

    /** Returns an event loop that runs on simulated time and belongs to no node. */
    public EventLoop newLoop() {
        return new SimulatedLoop(time);
    }

    /** Records a datagram from a sender outside the simulation. */
    public void observed(int from, ByteBuffer datagram) {
        byte[] copy = new byte[datagram.remaining()];
        datagram.get(datagram.position(), copy);
        notifyObservers(from, copy);
    }

    void sent(SimulatedNode from, byte[] datagram) {
        checker.sent(from.log(), SimulatedNetwork.littleEndian(datagram));
        notifyObservers(from.id(), datagram);
    }

    long clockOriginNanos(int nodeId) {
        return ClockOrigins.nanos(31 * seed + nodeId);
    }

    private void notifyObservers(int from, byte[] datagram) {
        for (int i = 0; i < observers.size(); i++) {
            observers.get(i).sent(from, SimulatedNetwork.littleEndian(datagram));
        }
    }

    /** Adds a node, not started. Throws an IllegalArgumentException when a setting is out of range. */
    public SimulatedNode add(TotemSettings settings) {
        SimulatedNode node = new SimulatedNode(this, time, factory, settings);
        node.checkSettings();
        nodes.put(node.id(), node);
        network.attach(node);
        return node;
    }

    /** Adds an observer of all sent datagrams. */
    public void observe(WireObserver observer) {
        observers.add(observer);
    }

    /** Passes all further events to this trace. */
    public void trace(Trace observer) {
        trace = observer;
        network.trace(observer);
    }

    void noted(int node, String what) {
        Trace observer = trace;
        if (observer != null) {
            observer.noted(node, what);
        }
    }

    void changed(int node, ConfigurationChange change) {
        Trace observer = trace;
        if (observer != null) {
            observer.changed(node, change);
        }
        if (change.kind() == ConfigurationChange.Kind.REGULAR) {
            runObservers.forEach(each -> each.installed(node(node), change));
        }
    }

    void quorumReported(SimulatedNode node, QuorumState state) {
        for (int i = 0; i < runObservers.size(); i++) {
            runObservers.get(i).quorumReported(node, state);
        }
    }

    void quorumNotified(SimulatedNode node, QuorumState state) {
        runObservers.forEach(each -> each.quorumNotified(node, state));
        quorumReported(node, state);
    }

    /** Queries a node's quorum service for the observers. */
    public void queryQuorum(SimulatedNode node) {
        quorumReported(node, node.quorumState());
    }

    void delivered(SimulatedNode node, int senderNodeId) {
        Trace observer = trace;
        if (observer != null) {
            observer.delivered(node.id(), senderNodeId);
        }
        for (int i = 0; i < runObservers.size(); i++) {
            runObservers.get(i).delivered(node, senderNodeId);
        }
    }

    /** Records an action on a node or on the network in the trace. */
    public void note(int node, String what) {
        noted(node, what);
    }

    public SimulatedNode node(int id) {
        SimulatedNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("no node " + Integer.toUnsignedString(id));
        }
        return node;
    }

    public Collection<SimulatedNode> nodes() {
        return nodes.values();
    }

    /** Milliseconds since the beginning. */
    public long nowMillis() {
        return time.nowNanos() / NANOS_PER_MILLI;
    }

    /** Nanoseconds since the beginning. */
    public long nowNanos() {
        return time.nowNanos();
    }

    /** Returns the number of events that have run. */
    public long events() {
        return time.events();
    }

    /** Schedules a task. */
    public void afterMillis(long millis, Runnable task) {
        time.at(time.nowNanos() + millis * NANOS_PER_MILLI, task);
    }

    /** Advances the simulated time. */
    public void runMillis(long millis) {
        long until = time.nowNanos() + millis * NANOS_PER_MILLI;
        while (time.step(until)) {
            // the condition of the loop runs the events
        }
    }

    /** Runs until a condition holds, and returns the milliseconds that this took. Fails after the timeout. */
    public long runUntil(String what, long timeoutMillis, BooleanSupplier condition) {
        long begin = nowMillis();
        long until = time.nowNanos() + timeoutMillis * NANOS_PER_MILLI;
        while (!condition.getAsBoolean()) {
            if (!time.step(until)) {
                throw new Violation(describe("Timed out after " + timeoutMillis + " ms waiting for: " + what));
            }
        }
        return nowMillis() - begin;
    }

    /** Lets time pass until all running nodes are synchronised in one ring without backlog. Returns the milliseconds it took. */
    public long runUntilOneRing(long timeoutMillis) {
        return runUntilSteady(
                "E-23: all running nodes in one ring, with nothing to send", timeoutMillis, this::isOneRing);
    }

    /** Lets time pass until all running nodes are synchronised in one ring. Returns the milliseconds it took. */
    public long runUntilOneView(long timeoutMillis) {
        return runUntilSteady("E-23: all running nodes in one ring", timeoutMillis, this::isOneView);
    }

    /**
     * Runs until a condition holds, checking it less often. Use it only for conditions that last at least a
     * millisecond.
     */
    private long runUntilSteady(String what, long timeoutMillis, BooleanSupplier condition) {
        long begin = nowMillis();
        while (!condition.getAsBoolean()) {
            if (nowMillis() - begin > timeoutMillis) {
                throw new Violation(describe(what + " not within " + timeoutMillis + " ms"));
            }
            runMillis(1);
        }
        return nowMillis() - begin;
    }

    /** Whether all running nodes are synchronised in one ring and have nothing more to send. */
    public boolean isOneRing() {
        for (SimulatedNode node : nodes.values()) {
            if (node.isRunning() && node.backlog() + node.undelivered() > 0) {
                return false;
            }
        }
        return isOneView();
    }

    /** Whether all running nodes are synchronised in one ring. */
    public boolean isOneView() {
        int running = 0;
        SimulatedNode first = null;
        for (SimulatedNode node : nodes.values()) {
            if (node.isRunning()) {
                running++;
                if (first == null) {
                    first = node;
                }
                if (!node.isSynchronised() || !node.ring().equals(first.ring())) {
                    return false;
                }
            }
        }
        return first == null || (first.members().size() == running && isOperational());
    }

    private boolean isOperational() {
        return nodes.values().stream()
                .allMatch(node -> !node.isRunning()
                        || (node.members().contains(node.id()) && node.status().state() == RingState.OPERATIONAL));
    }

    /** Fails when anything is missing that must have been delivered by the end. */
    public void check() {
        checker.finished();
    }

    /** Returns a failure message with the details of the simulation's state. */
    public String describe(String what) {
        StringBuilder text = new StringBuilder(what)
                .append("\nseed ")
                .append(seed)
                .append(" at ")
                .append(nowMillis())
                .append(" ms");
        int left = MAX_DESCRIBED;
        for (SimulatedNode node : nodes.values()) {
            if (left-- == 0) {
                text.append("\n  and ").append(nodes.size() - MAX_DESCRIBED).append(" more");
                break;
            }
            text.append("\n  node ").append(Integer.toUnsignedString(node.id()));
            if (node.isRunning()) {
                text.append(' ')
                        .append(node.status())
                        .append(node.isSynchronised() ? " synchronised" : " not synchronised")
                        .append(node.isQuorate() ? " quorate" : "")
                        .append(" backlog ")
                        .append(node.backlog());
            } else {
                text.append(" is not running");
            }
        }
        return text.toString();
    }
}
