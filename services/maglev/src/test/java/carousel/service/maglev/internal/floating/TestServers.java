package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.host.ProbeTag;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.AddressProbes.Target;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import carousel.service.maglev.internal.floating.Ownership.Candidate;
import carousel.service.maglev.internal.floating.Ownership.Condition;
import carousel.service.maglev.internal.floating.Ownership.Decision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Servers with the section "a" on a simulated switch. The ring has its own network, and needs a majority for quorum.
 * A server's MAC address is its node id. Addresses are named by their position in the section.
 */
final class TestServers {
    static final int TICK_MILLIS = 50;
    private static final long FOREIGN_MAC = 99;

    final TestElectors ring;
    final Map<Integer, Server> servers = new TreeMap<>();

    /** The servers whose frames are lost, and those that receive none. */
    final Set<Integer> mute = new HashSet<>();

    final Set<Integer> deaf = new HashSet<>();

    /** The addresses for which a host answers that is no node. */
    final Set<Integer> foreign = new HashSet<>();

    /** The masters after each tick, without repetitions. */
    final List<List<Integer>> history = new ArrayList<>();

    /** The server that has run notify_master last, and so has a cloud provider's route. */
    int routedTo;

    private final FloatingSettings floating;
    private final Random random;

    final class Server {
        final int id;
        final Set<Integer> addresses = new HashSet<>();
        final Map<Integer, Condition> conditions = new HashMap<>();
        final List<Long> probeNanos = new ArrayList<>();
        Decision decision = new Decision(0, true, true, false, false);
        Condition check = Condition.READY;
        int priorityChange;
        boolean missesNode;
        boolean isPaused;

        final TestElectors.Node node;
        final Ownership ownership;
        private final ProbeBudget budget = new ProbeBudget();
        private final List<AddressWatch> watches =
                Stream.generate(AddressWatch::new).limit(floating.size()).toList();
        private long claims;

        Server(int id) {
            this.id = id;
            node = ring.start(id);
            ownership = new Ownership(id);
        }

        private void pass() {
            long nowNanos = ring.loop.nanoTime();
            List<Candidate> candidates = IntStream.range(0, watches.size())
                    .mapToObj(i ->
                            new Candidate(watches.get(i), conditions.getOrDefault(i, check), !addresses.contains(i)))
                    .toList();
            boolean wasMaster = decision.isMaster();
            decision = ownership.decide(
                    floating, node.assignment, priorityChange, Set.of((long) id), candidates, nowNanos);
            if (decision.isMaster() && (!wasMaster || claims != ownership.claims())) {
                routedTo = id;
            }
            claims = ownership.claims();
            addresses.clear();
            List<Target> targets = new ArrayList<>();
            for (int i = 0; i < watches.size(); i++) {
                int address = i;
                AddressWatch watch = watches.get(i);
                if (watch.isServed()) {
                    addresses.add(address);
                    if (watch.announcements.takeFirstFrames(floating.announcements(), nowNanos) > 0) {
                        receivers().forEach(other -> other.watches.get(address).claimed(id, nowNanos));
                    }
                }
                targets.add(new Target(watch, new NeighbourPorts.Key(1, id, false), missesNode, tag -> {
                    probeNanos.add(nowNanos);
                    inFlight.add(() -> deliver(address, tag, nowNanos));
                    return true;
                }));
            }
            if (floating.isProbed()) {
                AddressProbes.offer(ownership, targets, node.assignment.peers(), budget, nowNanos);
            }
            budget.send(nowNanos);
            Fitness fitness = new Fitness(
                    decision.usable(),
                    floating.size(),
                    decision.isPending(),
                    priorityChange,
                    Abstention.NONE,
                    !decision.isMaster() || decision.isRestoring(),
                    Level.READY);
            if (!fitness.equals(node.fitness.get("a"))) {
                node.setFitness("a", fitness);
            }
        }

        private List<Server> receivers() {
            return servers.values().stream()
                    .filter(other -> other.id != id && !mute.contains(id) && !deaf.contains(other.id))
                    .toList();
        }

        private void deliver(int address, Optional<ProbeTag> tag, long nowNanos) {
            for (Server other : receivers()) {
                tag.ifPresent(own -> other.watches.get(address).probedBy(id, own, nowNanos));
                if (other.addresses.contains(address) && !mute.contains(other.id) && !deaf.contains(id)) {
                    watches.get(address).claimed(other.id, nowNanos);
                }
            }
            if (foreign.contains(address)) {
                watches.get(address).claimed(FOREIGN_MAC, nowNanos);
            }
        }
    }

    private final List<Runnable> inFlight = new ArrayList<>();

    /** {@code count} is the size of the nodelist. No server runs yet. */
    TestServers(long seed, int count, String... lines) {
        floating = TestElectors.parse("a", lines);
        ring = new TestElectors(seed, count / 2 + 1, List.of(floating));
        random = new Random(seed);
    }

    Server server(int id) {
        return Objects.requireNonNull(servers.get(id));
    }

    void start(int... ids) {
        for (int id : ids) {
            servers.put(id, new Server(id));
        }
    }

    void powerOff(int id) {
        ring.kill(id);
        servers.remove(id);
    }

    /** Stops a node cleanly. */
    void stop(int id) {
        ring.node(id).elector.stop().ifPresent(ring.node(id)::send);
        ring.settle();
        powerOff(id);
    }

    /** Puts each server into its own ring. */
    void cutRing() {
        ring.group.change(IntStream.rangeClosed(1, 5).mapToObj(Set::of).toList());
    }

    void setConnected(int id, boolean isConnected) {
        for (Set<Integer> faults : List.of(mute, deaf)) {
            var _ = isConnected ? faults.remove(id) : faults.add(id);
        }
    }

    void run(int millis) {
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            List<Server> order = new ArrayList<>(servers.values());
            Collections.shuffle(order, random);
            order.stream().filter(server -> !server.isPaused).forEach(Server::pass);
            inFlight.forEach(Runnable::run);
            inFlight.clear();
            ring.pass(TICK_MILLIS);
            if (history.isEmpty() || !history.get(history.size() - 1).equals(masters())) {
                history.add(masters());
            }
        }
    }

    /** Returns the servers whose last notify command was that for MASTER. */
    List<Integer> masters() {
        return servers.values().stream()
                .filter(server -> server.decision.isMaster())
                .map(server -> server.id)
                .toList();
    }
}
