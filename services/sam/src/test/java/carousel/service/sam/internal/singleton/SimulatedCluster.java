package carousel.service.sam.internal.singleton;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs real placements in virtual time, and checks at each start that no other instance runs and that the token has
 * risen. Each side of a partition keeps its old quorum for a while and delivers only its own messages meanwhile. Events
 * reach each node with their own delays, and applications use any part of their stop timeout.
 */
final class SimulatedCluster {
    static final List<String> NAMES = List.of("db", "web");
    static final int SKEW_MILLIS = 4000;
    static final int SETTLE_MILLIS = 30_000;

    private final ManualLoop loop = new ManualLoop();
    private final Random random;
    private final SortedMap<Integer, Node> nodes = new TreeMap<>();
    private final Map<String, Long> lastTokens = new HashMap<>();
    private int pendingRings;

    /** The skew that the nodes assume. A test lowers it to show that the checks can fail. */
    long assumedSkewMillis = SKEW_MILLIS;

    long epochSeconds = 1_800_000_000;

    /** Creates a cluster whose nodes are down. Two nodes use {@code two_node}. */
    SimulatedCluster(int size, Random random) {
        this.random = random;
        IntStream.rangeClosed(1, size).forEach(id -> nodes.put(id, new Node(id)));
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    void advance(long millis) {
        loop.advanceMillis(millis);
    }

    private void within(long maxMillis, Runnable task) {
        long millis = random.nextInt(4) == 0 ? maxMillis : random.nextLong(maxMillis + 1);
        loop.newTimer(task).start(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    List<Integer> owners(String name) {
        return nodes.values().stream()
                .filter(node -> node.instances.containsKey(name))
                .map(node -> node.id)
                .toList();
    }

    /** Puts each node on a side of the network. Side 0 powers it off, and any other side powers it on. */
    void partition(int... sides) {
        while (pendingRings > 0) {
            advance(100);
        }
        nodes.values().forEach(node -> node.moveTo(sides[node.id - 1]));
        IntStream.of(sides).filter(side -> side != 0).distinct().forEach(side -> {
            pendingRings++;
            within(SKEW_MILLIS, () -> formRing(side));
        });
    }

    private void formRing(int side) {
        pendingRings--;
        List<Node> ring =
                nodes.values().stream().filter(node -> node.side == side).toList();
        List<Integer> ids = ring.stream().map(node -> node.id).toList();
        long sequence =
                ring.stream().mapToLong(node -> node.storedSequence).max().orElseThrow() + 4;
        boolean isQuorate = nodes.size() == 2 || 2 * ids.size() > nodes.size();
        for (Node node : ring) {
            node.storedSequence = sequence;
            node.quorum = new QuorumState(true, isQuorate, new RingId(ids.get(0), sequence), ids);
            within(500, () -> node.placement().quorumChanged(node.quorum));
        }
        Set<Integer> group =
                ring.stream().filter(node -> node.isJoined).map(node -> node.id).collect(Collectors.toSet());
        ring.stream().filter(node -> node.isJoined).forEach(node -> node.see(group));
    }

    /** A machine with its supervisor. */
    final class Node {
        private final int id;
        private final Map<String, Long> instances = new TreeMap<>();
        private final Map<String, LocalState> states = new TreeMap<>();
        private final Queue<Runnable> inbox = new ArrayDeque<>();
        private final AtomicLong highestToken = new AtomicLong();
        private QuorumState quorum = QuorumState.UNDECIDED;
        private Set<Integer> group = Set.of();
        private @Nullable Supervisor supervisor;
        private long storedSequence;
        private int side;
        private boolean isJoined;

        Node(int id) {
            this.id = id;
            NAMES.forEach(name -> states.put(name, new LocalState(Availability.READY, false)));
        }

        Placement placement() {
            return Objects.requireNonNull(supervisor).placement;
        }

        private void moveTo(int next) {
            if (side == 0 || next == 0) {
                quorum = QuorumState.UNDECIDED;
                highestToken.set(0);
                group = Set.of();
                isJoined = next != 0;
                replaceSupervisor();
            }
            side = next;
        }

        private void replaceSupervisor() {
            instances.clear();
            inbox.clear();
            supervisor = new Supervisor(this);
            placement().localChanged(states, Set.of());
            placement().quorumChanged(quorum);
        }

        private List<Node> reachable() {
            return nodes.values().stream()
                    .filter(other -> other.isJoined
                            && other.side == side
                            && !quorum.members().isEmpty()
                            && other.quorum.equals(quorum))
                    .toList();
        }

        private void post(Runnable event) {
            inbox.add(event);
            within(30, () -> Optional.ofNullable(inbox.poll()).ifPresent(Runnable::run));
        }

        private void see(Set<Integer> now) {
            Set<Integer> joined = new HashSet<>(now);
            joined.removeAll(group);
            group = now;
            post(() -> placement().groupChanged(now, joined));
        }

        /** Starts or stops the cpg bundle. */
        void setJoined(boolean next) {
            if (side == 0 || isJoined == next) {
                return;
            }
            isJoined = next;
            Set<Integer> now = new HashSet<>();
            reachable().forEach(other -> now.addAll(other.group));
            if (next) {
                now.add(id);
            } else {
                now.remove(id);
                see(Set.of());
            }
            reachable().forEach(other -> other.see(now));
        }

        /** Hands the singletons over, as at a clean stop. */
        void handOver() {
            placement().leave(5000);
            for (int waitedMillis = 0; waitedMillis < 6000 && !placement().isHandedOver(); waitedMillis += 10) {
                advance(10);
            }
            setJoined(false);
        }

        void updateBundle() {
            handOver();
            replaceSupervisor();
            setJoined(true);
        }

        /** Ends the instance, if there is one, and sets the application's state. Null removes the application. */
        void exit(String name, @Nullable LocalState next) {
            Long token = instances.remove(name);
            states.compute(name, (key, before) -> next);
            placement().localChanged(states, token == null ? Set.of() : Set.of(token));
        }
    }

    /** One activation of the sam bundle. */
    private final class Supervisor implements Placement.Actions {
        private final Node node;
        private final Placement placement;

        Supervisor(Node node) {
            this.node = node;
            placement = new Placement(
                    new PlacementSettings(node.id, nodes.keySet(), assumedSkewMillis, nodes.size() == 2),
                    loop,
                    new FencingTokens(
                            node.highestToken, () -> epochSeconds + TimeUnit.NANOSECONDS.toSeconds(loop.nanoTime())),
                    this);
        }

        @Override
        public void send(Report report) {
            if (equals(node.supervisor) && node.isJoined) {
                node.reachable()
                        .forEach(other -> other.post(() -> other.placement().delivered(node.id, report)));
            }
        }

        @Override
        public void start(String name, long token) {
            if (equals(node.supervisor)) {
                assertEquals(List.of(), owners(name), "Node " + node.id + " starts a second instance of " + name);
                assertTrue(token > lastTokens.getOrDefault(name, 0L), "The token of " + name + " has not risen");
                lastTokens.put(name, token);
                node.instances.put(name, token);
            }
        }

        @Override
        public void stop(String name, long token, long timeoutMillis, String reason) {
            within(timeoutMillis, () -> {
                if (node.instances.getOrDefault(name, 0L) == token) {
                    node.exit(name, node.states.get(name));
                }
            });
        }

        @Override
        public void updated() {
            // the tests query the placement themselves
        }
    }
}
