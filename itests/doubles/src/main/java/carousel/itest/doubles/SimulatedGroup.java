package carousel.itest.doubles;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the process groups of a cluster, with the guarantees of docs/java/process-groups.md and no others. A seed
 * decides when each message enters the ring's order, how far each node has got, and when each listener is called.
 *
 * <p>As in Totem (extended virtual synchrony), nodes that stay together receive the same last messages of a failed
 * ring, but the sides of a partition may receive different ones. A side receives all messages of its own nodes, even
 * after a gap in the messages of the others. Messages that the old ring had not accepted are sent in the new one.
 *
 * <pre>{@code
 * for (long seed = 0; seed < 100; seed++) {
 *     SimulatedGroup group = new SimulatedGroup(seed, 3);
 *     Service first = new Service(group.cpg(1));
 *     Service third = new Service(group.cpg(3));
 *     group.settle();
 *     first.propose("x");
 *     group.steps(5);        // The proposal may still be in flight.
 *     group.partition(Set.of(3));
 *     group.settle();
 *     group.heal();
 *     group.settle();
 *     assertEquals(first.state(), third.state(), "seed " + seed);
 * }
 * }</pre>
 *
 * <p>Nothing happens between calls of {@link #step}. For code that has a {@link ManualLoop} or its own threads, {@link
 * #runOn} takes the steps automatically. All methods are thread-safe, and no lock is held while a listener runs. A
 * listener runs on the executor or loop of its join request, or else in the step, which then throws its exceptions.
 *
 * <p>A session that joins with an {@code InternalGroupListener} is a participant of an internal group, and any other
 * session in that group is an observer. Fragments and quorum are not simulated; derive quorum from {@link #ring} or
 * {@link Cpg#trackRing}.
 *
 * <p>Datagrams arrive mostly in order. They reach only an open session on a node that the sender's node can reach, and
 * only while both are members of the group as the recipient's node sees it.
 */
public class SimulatedGroup {
    private static final int RING_STEP = 4;
    private static final int MAX_STEPS = 1_000_000;

    /**
     * Nodes that can reach each other, and the total order of their events.
     *
     * @param members the nodes that are reported to listeners, without satellites that have a parent
     */
    record Ring(long sequence, List<Integer> nodes, List<Integer> members, List<SimulatedSession.Event> order) {
        Ring(long sequence, List<Integer> nodes, List<SimulatedSession.Event> order) {
            this(sequence, nodes, nodes, order);
        }

        RingId id() {
            return new RingId(nodes.get(0), sequence);
        }
    }

    /** Guards the state of the group, its nodes and its sessions. */
    final Object lock = new Object();

    final SimulatedDatagrams datagrams;

    private final Random random;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();

    /** The partitions of the network, including the nodes that are down. */
    private List<Set<Integer>> layout;

    /** The sides of a partition that the rings have not noticed yet, or empty. */
    private List<Set<Integer>> cutSides = List.of();

    private int lastProcessId = 100;
    private double lossProbability;
    private BiConsumer<GroupMember, ByteBuffer> sendObserver = (sender, message) -> {};
    private @Nullable Executor driver;
    private boolean isStepScheduled;

    /** Creates one ring of the nodes 1 to {@code nodeCount}, without any sessions. */
    public SimulatedGroup(long seed, int nodeCount) {
        random = new Random(seed);
        List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= nodeCount; id++) {
            ids.add(id);
        }
        Ring ring = new Ring(RING_STEP, List.copyOf(ids), new ArrayList<>());
        ids.forEach(id -> nodes.add(new SimulatedNode(id, ring)));
        layout = List.of(Set.copyOf(ids));
        datagrams = new SimulatedDatagrams(random, nodes, this::areLinked);
    }

    /** Returns a node's service. Each join gets a new process id, unless its request names one. */
    public final Cpg cpg(int node) {
        return new SimulatedCpg(this, node(node), () -> ++lastProcessId);
    }

    /** Returns the service of a node whose process always has the same id, as in a container. */
    public final Cpg cpg(int node, int processId) {
        return new SimulatedCpg(this, node(node), () -> processId);
    }

    /** Returns the nodes in a node's ring, in ascending order. Its listeners may not have been notified yet. */
    public final List<Integer> ring(int node) {
        synchronized (lock) {
            return node(node).ring.nodes();
        }
    }

    /** Returns the id of a node's ring, as the quorum service reports it. */
    public final RingId ringId(int node) {
        synchronized (lock) {
            return node(node).ring.id();
        }
    }

    /** Returns a node's open sessions, for example to send a forged or replayed message in their name. */
    public final List<CpgSession> sessions(int node) {
        synchronized (lock) {
            return List.copyOf(node(node).openSessions());
        }
    }

    /** Returns an executor that runs tasks in later steps, in random order. */
    public final Executor executor() {
        return task -> update(() -> tasks.add(task));
    }

    /** Reports each message when a session is asked to send it. The observer must not block. */
    public final void onSend(BiConsumer<GroupMember, ByteBuffer> observer) {
        update(() -> sendObserver = observer);
    }

    /**
     * Takes each step as a task of an executor from now on, whenever an action is pending. With a {@link ManualLoop},
     * running the loop then replaces {@link #settle}. The executor must queue its tasks and run one at a time.
     */
    public final void runOn(Executor executor) {
        update(() -> driver = executor);
    }

    /** Runs one randomly chosen pending action. Returns false if there is none. */
    public final boolean step() {
        List<Runnable> outsideLock = new ArrayList<>(1);
        synchronized (lock) {
            List<Runnable> possible = new ArrayList<>();
            nodes.forEach(node -> node.addActions(possible, outsideLock::add));
            if (!tasks.isEmpty()) {
                possible.add(() -> outsideLock.add(tasks.remove(random.nextInt(tasks.size()))));
            }
            datagrams.addActions(possible);
            addActions(possible);
            if (possible.isEmpty()) {
                return false;
            }
            possible.get(random.nextInt(possible.size())).run();
        }
        outsideLock.forEach(Runnable::run);
        return true;
    }

    /** Lets a single-threaded subclass offer further actions, such as those of simulated threads, for the next step. */
    protected void addActions(List<Runnable> possible) {}

    /** Returns the seeded source of all decisions. */
    protected final Random random() {
        return random;
    }

    /** Runs at most {@code count} steps. */
    public final void steps(int count) {
        for (int i = 0; i < count; i++) {
            step();
        }
    }

    /** Runs steps until no action is pending. */
    public final void settle() {
        for (int i = 0; step(); i++) {
            if (i > MAX_STEPS) {
                throw new AssertionError("The group is still active after " + MAX_STEPS + " steps.");
            }
        }
    }

    /** Runs some steps, and sometimes partitions or heals the nodes 1 to 3. Any further nodes stay with node 3. */
    public final void stepWithRandomPartitions(Random source) {
        List<List<Set<Integer>>> layouts = List.of(
                List.of(Set.of(1, 2, 3)),
                List.of(Set.of(1), Set.of(2, 3)),
                List.of(Set.of(2), Set.of(1, 3)),
                List.of(Set.of(1), Set.of(2), Set.of(3)));
        steps(source.nextInt(40));
        if (source.nextInt(4) == 0) {
            Set<Integer> further = new HashSet<>();
            nodes.subList(3, nodes.size()).forEach(node -> further.add(node.id));
            List<Set<Integer>> partitions = new ArrayList<>();
            for (Set<Integer> side : layouts.get(source.nextInt(layouts.size()))) {
                Set<Integer> partition = new HashSet<>(side);
                if (side.contains(3)) {
                    partition.addAll(further);
                }
                partitions.add(partition);
            }
            change(partitions);
        }
    }

    /** Separates these nodes from all others, and ends any earlier partition. */
    public final void partition(Set<Integer> separated) {
        Set<Integer> others = new HashSet<>();
        nodes.forEach(node -> others.add(node.id));
        others.removeAll(separated);
        change(List.of(others, separated));
    }

    /** Merges all running nodes into one ring. */
    public final void heal() {
        partition(Set.of());
    }

    /** Replaces all rings with one new ring for each partition. Every node must be in exactly one partition. */
    public final void change(Collection<Set<Integer>> partitions) {
        requireEachNodeOnce(partitions);
        update(() -> {
            layout = partitions.stream().map(Set::copyOf).toList();
            layout.forEach(this::formRing);
            setCutSides(List.of());
        });
    }

    /**
     * Partitions the network without letting the rings notice. Datagrams between the sides are dropped, and a ring that
     * spans several sides accepts and delivers nothing. This lasts until new rings are formed, for example by {@link
     * #change} or {@link #crash}.
     *
     * @param sides each node once, or nothing to repair the links without a new ring
     */
    public final void cutLinks(Collection<Set<Integer>> sides) {
        if (!sides.isEmpty()) {
            requireEachNodeOnce(sides);
        }
        update(() -> setCutSides(sides.stream().map(Set::copyOf).toList()));
    }

    private void setCutSides(List<Set<Integer>> sides) {
        cutSides = sides;
        for (SimulatedNode node : nodes) {
            if (node.ring.nodes().stream().allMatch(other -> areLinked(node.id, other))) {
                node.stalledAtCount = SimulatedNode.NOT_STALLED;
            } else if (!node.isStalled()) {
                node.stalledAtCount = node.ring.order().size();
            }
        }
    }

    private boolean areLinked(int first, int second) {
        return areTogether(layout, first, second) && (cutSides.isEmpty() || areTogether(cutSides, first, second));
    }

    private static boolean areTogether(List<Set<Integer>> sides, int first, int second) {
        return sides.stream().anyMatch(side -> side.contains(first) && side.contains(second));
    }

    private void requireEachNodeOnce(Collection<Set<Integer>> partitions) {
        List<Integer> listed = partitions.stream().flatMap(Set::stream).sorted().toList();
        if (!listed.equals(nodes.stream().map(node -> node.id).toList())) {
            throw new IllegalArgumentException(
                    "The partitions are " + partitions + ", expected each of " + nodes.size() + " nodes once.");
        }
    }

    /** Turns a node into a satellite, and forms a new ring. Its processes stay in their groups, but it is in no ring. */
    public final void makeSatellite(int node) {
        update(() -> {
            node(node).isSatellite = true;
            reformRingOf(node);
        });
    }

    final boolean hasSatellites() {
        synchronized (lock) {
            return nodes.stream().anyMatch(node -> node.isSatellite);
        }
    }

    /**
     * Begins the move of a satellite. It forms a ring of its own, and the other members see its processes leave with
     * LEAVE, without a new ring.
     */
    public final void releaseSatellite(int satellite) {
        update(() -> {
            SimulatedNode node = node(satellite);
            Ring old = node.ring;
            finish(old, List.of(node));
            node.localMembers().forEach(member -> old.order().add(new SimulatedSession.Leave(member, Reason.LEAVE)));
            node.stalledAtCount = SimulatedNode.NOT_STALLED;
            node.enter(new Ring(old.sequence() + 1, List.of(satellite), new ArrayList<>()), node.localMembers());
            placeSatellite(satellite, satellite);
        });
    }

    /**
     * Ends the move of a satellite that has been released. Its processes join their groups in the parent's ring.
     *
     * @return false if the parent is down or stalled, or if the satellite is in a ring with other nodes
     */
    public final boolean admitSatellite(int satellite, int parentId) {
        synchronized (lock) {
            SimulatedNode node = node(satellite);
            SimulatedNode parent = node(parentId);
            if (parent.isDown || parent.isStalled() || !node.ring.nodes().equals(List.of(satellite))) {
                return false;
            }
            update(() -> {
                node.catchUp();
                node.localMembers().forEach(member -> parent.ring.order().add(new SimulatedSession.Join(member)));
                parent.catchUp();
                node.enter(parent.ring, parent.allMembers());
                node.deliveredCount = parent.deliveredCount;
                placeSatellite(satellite, parentId);
            });
            return true;
        }
    }

    /** Puts a satellite on another node's side of the network, or on a side of its own if that node is itself. */
    private void placeSatellite(int satellite, int neighbour) {
        List<Set<Integer>> sides = new ArrayList<>();
        for (Set<Integer> side : layout) {
            Set<Integer> changed = new TreeSet<>(side);
            changed.remove(satellite);
            if (changed.contains(neighbour)) {
                changed.add(satellite);
            }
            sides.add(changed);
        }
        sides.add(satellite == neighbour ? Set.of(satellite) : Set.of());
        layout = sides.stream().filter(side -> !side.isEmpty()).toList();
    }

    /** Kills a node's processes, but not the node. The other members see them leave with PROCDOWN. */
    public final void kill(int node) {
        update(() -> List.copyOf(node(node).sessions).forEach(SimulatedSession::kill));
    }

    /**
     * Cuts a node's power until {@link #restart}. The other members see its processes leave with NODEDOWN, and may miss
     * their last messages. Joining on the node fails with LIBRARY.
     */
    public final void crash(int node) {
        update(() -> {
            node(node).crash();
            reformRingOf(node);
        });
    }

    /** Starts a crashed node, without sessions. It joins the ring of its partition. */
    public final void restart(int node) {
        update(() -> {
            node(node).isDown = false;
            reformRingOf(node);
        });
    }

    /** Ends a node's sessions as if their listeners had fallen behind: they lose their backlog and are notified. */
    public final void endSessions(int node, String reason) {
        update(() -> node(node).openSessions().forEach(session -> session.end(reason)));
    }

    /**
     * Applies or removes back-pressure. While it applies, the ring accepts no message from the node: {@code multicast}
     * queues up to its limit, {@code offer} returns false, and {@code close} discards the queued messages.
     */
    public final void blockSending(int node, boolean isBlocked) {
        update(() -> node(node).isSendingBlocked = isBlocked);
    }

    /** Makes each member miss this share of the other members' messages, which the real service never does. */
    public final void loseMessages(double probability) {
        update(() -> lossProbability = probability);
    }

    /** Loses this share of the datagrams, and duplicates a quarter as many. The default is 0. */
    public final void loseDatagrams(double probability) {
        update(() -> datagrams.lossProbability = probability);
    }

    /** Lets a node's sessions report that they do not support datagrams, as with the transport udpu. */
    public final void disableDatagrams(int node) {
        update(() -> node(node).areDatagramsDisabled = true);
    }

    /** Returns the number of datagrams sent so far, including those that were lost. */
    public final long datagramCount() {
        synchronized (lock) {
            return datagrams.sentCount;
        }
    }

    private SimulatedNode node(int id) {
        return nodes.get(id - 1);
    }

    private void reformRingOf(int node) {
        layout.stream().filter(partition -> partition.contains(node)).forEach(this::formRing);
        setCutSides(List.of());
    }

    private void formRing(Set<Integer> partition) {
        List<SimulatedNode> members = new TreeSet<>(partition)
                .stream().map(this::node).filter(node -> !node.isDown).toList();
        List<SimulatedNode> unfinished = new ArrayList<>(members);
        long highestSequence = 0;
        while (!unfinished.isEmpty()) {
            Ring old = unfinished.get(0).ring;
            List<SimulatedNode> together = unfinished.stream()
                    .filter(node -> node.ring.id().equals(old.id()))
                    .toList();
            finish(old, together);
            unfinished.removeAll(together);
            highestSequence = Math.max(highestSequence, old.sequence());
        }
        List<Integer> ids = members.stream().map(node -> node.id).toList();
        List<Integer> parents = ids.stream().filter(id -> !node(id).isSatellite).toList();
        Ring ring = new Ring(highestSequence + RING_STEP, ids, parents.isEmpty() ? ids : parents, new ArrayList<>());
        List<SimulatedSession> joined =
                members.stream().flatMap(node -> node.localMembers().stream()).toList();
        members.forEach(node -> node.enter(ring, joined));
    }

    /** Delivers the same last events of the old ring to all nodes that stay together. */
    private void finish(Ring old, List<SimulatedNode> together) {
        int furthest =
                together.stream().mapToInt(node -> node.deliveredCount).max().orElse(0);
        SimulatedNode first = together.get(0);
        int reachable = first.isStalled() ? first.stalledAtCount : old.order().size();
        int gap = furthest + random.nextInt(reachable - furthest + 1);
        for (SimulatedNode node : together) {
            for (int i = node.deliveredCount; i < old.order().size(); i++) {
                SimulatedSession.Event event = old.order().get(i);
                if (i < gap || together.contains(event.sender().node)) {
                    node.deliver(event);
                }
            }
        }
    }

    final boolean losesMessage() {
        return lossProbability > 0 && random.nextDouble() < lossProbability;
    }

    final void reportSend(GroupMember sender, ByteBuffer message) {
        sendObserver.accept(sender, message.asReadOnlyBuffer());
    }

    /** Changes the state under the lock, and lets the executor of {@link #runOn} continue. */
    final void update(Runnable change) {
        synchronized (lock) {
            change.run();
            if (driver != null && !isStepScheduled) {
                isStepScheduled = true;
                driver.execute(this::drive);
            }
        }
    }

    private void drive() {
        synchronized (lock) {
            isStepScheduled = false;
        }
        boolean mayHaveMore = true;
        try {
            mayHaveMore = step();
        } finally {
            if (mayHaveMore) {
                update(() -> {});
            }
        }
    }
}
