package carousel.itest.simulator;

import carousel.api.cpg.CpgSession;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.common.log.Futures;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Violation;
import carousel.service.satellite.internal.AssembledParent;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Runs the real satellite and parent code over connections that fail. Satellites crash, restart and are moved by
 * command. They also lose their parents when the ring's nodes fail, and a firewall blocks one parent at a time. All
 * satellites and nodes join one group.
 */
public final class SimulatedSatellites {
    static final String CLUSTER = "simulated";
    static final String GROUP = "everybody";

    static final int FIRST_ID = 1001;
    private static final int MAX_FAULT_GAP_MILLIS = 2000;
    private static final int MAX_MESSAGE_GAP_MILLIS = 20;
    private static final int LEAVE_NANOS = 50_000_000;
    private static final Duration SLOW_DELAY = Duration.ofMillis(200);

    /** Long enough for every parent to retry failed connections, and to detect connections that failed silently. */
    private static final int MAX_RECONNECT_MILLIS = 60_000;

    /** Rebalancing counts as finished after this time without a move. */
    private static final int QUIET_MILLIS = 6000;

    /** Longer than the longest backoff of rebalancing, with the delay of 1 s that the simulation uses. */
    private static final int MAX_REBALANCE_MILLIS = 180_000;

    private final Simulation simulation;
    private final VirtualTime time;
    private final Random random;
    private final NavigableMap<String, String> configuration = new TreeMap<>();
    private final Map<Integer, ParentMember> parents = new TreeMap<>();
    private final Map<Integer, List<ParentView>> views = new HashMap<>();
    private final TreeMap<Integer, SimulatedSatellite> satellites = new TreeMap<>();
    private final List<SimulatedConnection> connections = new ArrayList<>();
    private final int count;
    private boolean faulty = true;
    private boolean isUndisturbed;
    private boolean isSending = true;
    private long messages;
    private BiPredicate<Integer, Integer> isBlocked = (parent, satellite) -> false;
    /** The parent whose new connections a random fault refuses, or 0. */
    private int firewalledParent;

    private long connectDelayNanos;
    private int pendingConnects;

    /** The effects of the services' messages, by the ring message to which they are attached. */
    final Map<CarrierMessage, List<Consumer<ParentMember>>> effects = new HashMap<>();

    SimulatedSatellites(Simulation simulation, VirtualTime time, int count, Random random) {
        this.simulation = simulation;
        this.time = time;
        this.count = count;
        this.random = random;
        configuration.put("nodelist.node.0.nodeid", "1"); // otherwise it would be the shared file of satellites
        configuration.put("satellites.s.nodeid", Integer.toString(FIRST_ID));
        configuration.put("satellites.s.address", "10.1.0.1");
        configuration.put("satellites.s.count", Integer.toString(count));
        configuration.put("satellites.rebalance_delay", "1"); // so that moves overlap with the faults
        startAll();
        scheduleFault();
        scheduleMessage();
    }

    void startAll() {
        for (int id = FIRST_ID; id < FIRST_ID + count; id++) {
            if (!satellites.containsKey(id)) {
                satellites.put(id, new SimulatedSatellite(id, new SimulatedLoop(time), this));
            }
        }
    }

    // ---- faults

    private void scheduleFault() {
        simulation.afterMillis(1L + random.nextInt(MAX_FAULT_GAP_MILLIS), () -> {
            if (faulty) {
                fault();
                scheduleFault();
            }
        });
    }

    private void fault() {
        int id = FIRST_ID + random.nextInt(count);
        SimulatedSatellite satellite = satellites.get(id);
        int choice = random.nextInt(7);
        if (satellite == null) {
            simulation.note(id, "starts");
            satellites.put(id, new SimulatedSatellite(id, new SimulatedLoop(time), this));
        } else if (choice == 0) {
            simulation.note(id, "is killed");
            kill(satellite);
        } else if (choice == 1) {
            simulation.note(id, "leaves");
            satellites.remove(id);
            satellite.loop.execute(satellite::leave);
            time.at(time.nowNanos() + LEAVE_NANOS, satellite.loop::kill);
        } else if (choice == 2) {
            move(id);
        } else if (choice == 3) {
            blockOneParent();
        } else {
            breakOne();
        }
    }

    void kill(SimulatedSatellite satellite) {
        satellites.remove(satellite.id);
        satellite.loop.kill();
        connections.stream()
                .filter(connection -> connection.satellite.isOn(satellite.loop))
                .forEach(this::breakConnection);
    }

    /** Fails a connection: either the operating system closes it, or it silently drops all data. */
    private void breakConnection(SimulatedConnection connection) {
        if (random.nextBoolean()) {
            connection.hangUp();
        } else {
            connection.breakSilently();
        }
    }

    private void move(int id) {
        List<ParentMember> running = List.copyOf(parents.values());
        if (!running.isEmpty()) {
            ParentMember coordinator = running.get(random.nextInt(running.size()));
            int next = running.get(random.nextInt(running.size())).nodeId();
            simulation.note(id, "is to be moved to " + next);
            slowDownSome(SLOW_DELAY); // so that other faults can hit the move
            coordinator.loop.execute(() -> coordinator.parent.move(id, next));
        }
    }

    /** Refuses one parent's new connections until the next fault of this kind, which may also pick no parent. */
    private void blockOneParent() {
        List<Integer> running = List.copyOf(parents.keySet());
        int index = random.nextInt(running.size() + 1);
        firewalledParent = index < running.size() ? running.get(index) : 0;
        simulation.note(firewalledParent, "is the only parent that cannot open connections");
    }

    private void breakOne() {
        connections.removeIf(connection -> !connection.isOpen());
        if (!connections.isEmpty()) {
            simulation.note(0, "a satellite's connection breaks");
            breakConnection(connections.get(random.nextInt(connections.size())));
        }
    }

    private void scheduleMessage() {
        simulation.afterMillis(1L + random.nextInt(MAX_MESSAGE_GAP_MILLIS), () -> {
            if (isSending) {
                sendOne();
                scheduleMessage();
            }
        });
    }

    private void sendOne() {
        List<Runnable> senders = new ArrayList<>();
        satellites.values().forEach(satellite -> senders.add(() -> satellite.send(++messages)));
        parents.values().forEach(member -> senders.add(() -> send(member)));
        if (!senders.isEmpty()) {
            senders.get(random.nextInt(senders.size())).run();
        }
    }

    private void sendWhenPossible(CpgSession session) {
        Futures.ignore(session.multicast(ByteBuffer.allocate(Long.BYTES).putLong(0, ++messages)));
    }

    private void send(ParentMember member) {
        member.session.offer(ByteBuffer.allocate(Long.BYTES).putLong(0, ++messages));
    }

    // ---- for scripted tests

    /** Waits for all satellites, and then sends messages again. From now on, no satellite may leave or join (L-6). */
    void beginUndisturbedTraffic() {
        finish();
        isUndisturbed = true;
        isSending = true;
        scheduleMessage();
    }

    boolean isUndisturbed() {
        return isUndisturbed;
    }

    /** Lets data on some of the open connections take up to this long. */
    void slowDownSome(Duration delay) {
        connections.stream()
                .filter(_ -> random.nextInt(3) == 0)
                .forEach(connection -> connection.slowDown((int) delay.toNanos()));
    }

    /** Sets a configuration key for the nodes that start from now on. */
    void configure(String key, String value) {
        configuration.put(key, value);
    }

    /** Refuses new connections for the matching pairs of parent id and satellite id. */
    void block(BiPredicate<Integer, Integer> pairs) {
        isBlocked = pairs;
    }

    /** Makes each further connection attempt take this much longer. */
    void delayConnects(Duration delay) {
        connectDelayNanos = delay.toNanos();
    }

    /** Returns the number of connection attempts that are under way. */
    int pendingConnects() {
        return pendingConnects;
    }

    SimulatedSatellite satellite(int id) {
        return Objects.requireNonNull(satellites.get(id));
    }

    AssembledParent parent(int nodeId) {
        return Objects.requireNonNull(parents.get(nodeId)).parent;
    }

    /** Returns the number of automatic moves that the running parents have made. */
    long automaticMoves() {
        return parents.values().stream()
                .mapToLong(member -> member.parent.overview().rebalancing().moves())
                .sum();
    }

    // ---- for nodes and satellites

    HostedServices started(SimulatedNode node, SimulatedLoop loop, NodeLog log) {
        ParentMember member = new ParentMember(node, loop, log, this, configuration);
        parents.put(node.id(), member);
        views.computeIfAbsent(node.id(), _ -> new ArrayList<>()).add(member.view);
        return member;
    }

    void ended(ParentMember member) {
        parents.remove(member.nodeId(), member);
        connections.stream()
                .filter(connection -> connection.parent.isOn(member.loop))
                .forEach(this::breakConnection);
    }

    /** A parent connects to a satellite. */
    void connect(ParentMember from, int id, AssembledParent.ConnectListener answer) {
        pendingConnects++;
        from.loop.at(time.nowNanos() + connectDelayNanos + 1 + random.nextInt(2_000_000), () -> {
            pendingConnects--;
            SimulatedSatellite to = satellites.get(id);
            if (to == null || from.nodeId() == firewalledParent || isBlocked.test(from.nodeId(), id)) {
                answer.failed("connection refused");
                return;
            }
            SimulatedConnection made = new SimulatedConnection(time, random, from.nodeId(), from.loop, to.loop);
            connections.add(made);
            answer.opened(made.parent, new ChannelInboundHandlerAdapter());
            to.loop.execute(() -> to.arrived(made.satellite));
            made.satellite.authenticate();
            made.parent.authenticate();
        });
    }

    /** Returns the events that a node received, for each of its incarnations. */
    List<ParentView> views(int nodeId) {
        return views.getOrDefault(nodeId, List.of());
    }

    void violated(String text) {
        Violation violation = new Violation(simulation.describe(text));
        simulation.afterMillis(0, () -> {
            throw violation;
        });
    }

    // ---- the end

    /** No more faults; who does not run is started. */
    public void stopFaults() {
        faulty = false;
        isSending = false;
        firewalledParent = 0;
        startAll();
    }

    /** Checks that all satellites have rejoined the repaired ring (L-4) and receive new messages. */
    public void finish() {
        long noticedNanos = time.nowNanos() + SimulatedConnection.SILENCE_NANOS;
        simulation.runUntil(
                "L-4: each satellite has a parent, and all parents agree on it",
                MAX_RECONNECT_MILLIS,
                () -> time.nowNanos() > noticedNanos && isComplete());
        awaitBalance();
        parents.values().forEach(member -> sendWhenPossible(member.session));
        satellites.values().forEach(satellite -> satellite.sendWhenPossible(++messages));
        simulation.runUntil("L-4: all members have received all messages", MAX_RECONNECT_MILLIS, this::isUpToDate);
    }

    private void awaitBalance() {
        long deadlineMillis = simulation.nowMillis() + MAX_REBALANCE_MILLIS;
        long movesBefore;
        do {
            if (simulation.nowMillis() > deadlineMillis) {
                List<SatelliteOverview> states = parents.values().stream()
                        .map(member -> member.parent.overview())
                        .toList();
                throw new Violation(simulation.describe("L-5: rebalancing does not end with an even load: " + states));
            }
            movesBefore = automaticMoves();
            simulation.runMillis(QUIET_MILLIS);
        } while (automaticMoves() != movesBefore
                || !isComplete()
                || !parents.values().stream().allMatch(this::hasItsShare));
    }

    private boolean hasItsShare(ParentMember member) {
        SatelliteOverview overview = member.parent.overview();
        if (overview.rebalancing().state() == Rebalancing.State.OFF
                || !parents.keySet().stream().allMatch(id -> simulation.node(id).isQuorate())) {
            return true;
        }
        Map<Integer, Integer> load = new HashMap<>();
        overview.parents().forEach(parent -> load.put(parent.nodeId(), parent.satelliteCount()));
        int share = (count + load.size() - 1) / load.size();
        int ownLoad = load.getOrDefault(member.nodeId(), 0);
        return overview.rebalancing().state() == Rebalancing.State.ON
                && overview.satellites().stream()
                        .allMatch(satellite -> satellite.pinnedParentId() != 0
                                ? satellite.pinnedParentId() == satellite.parentId()
                                : load.getOrDefault(satellite.parentId(), 0) - ownLoad <= 2 + share / 10);
    }

    private boolean isComplete() {
        NavigableSet<Integer> all = new TreeSet<>(satellites.keySet());
        all.addAll(parents.keySet()); // some nodes have left permanently
        Map<Integer, Integer> parentsOf = new TreeMap<>();
        satellites.forEach((id, satellite) -> parentsOf.put(id, satellite.parentId()));
        return satellites.values().stream()
                        .allMatch(satellite -> satellite.hasParent() && satellite.view.nodes.equals(all))
                && parents.values().stream()
                        .allMatch(member -> member.view.nodes.equals(all)
                                && member.parent.parents().equals(parentsOf));
    }

    private boolean isUpToDate() {
        return isComplete() && satellites.values().stream().allMatch(satellite -> satellite.view.isUpToDate());
    }
}
