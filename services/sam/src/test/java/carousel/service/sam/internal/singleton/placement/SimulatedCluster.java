package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumState;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ClockOrigins;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs real placements on a {@link SimulatedGroup} in virtual time, and checks at each start that no other instance runs
 * and that the token has risen, even as a double. Each side of a partition receives its own last messages, and keeps
 * its old quorum and group for a while. Events reach each node with their own delays, and applications use any part of
 * their stop timeout.
 *
 * <p>With leases, a quorate ring forms only after the leases of the other nodes have ended, and a guard kills each
 * instance at the end of its stop time.
 *
 * <p>A {@link MaintenanceOracle} checks each start and each planned stop against the completed maintenance requests.
 */
final class SimulatedCluster {
    static final List<String> NAMES = List.of("db", "web");
    static final int SKEW_MILLIS = 4000;
    static final int LEASE_MILLIS = 3800;
    static final int RENEWAL_MILLIS = 600;
    static final int STOP_TIMEOUT_MILLIS = 8000;
    static final int SETTLE_MILLIS = 30_000;

    private static final int START_MILLIS = 100;
    private static final int SERVICE_PROCESS_ID = 1 << 30;

    private final ManualLoop loop = new ManualLoop();
    private final Random random;
    private final SortedMap<Integer, Node> nodes = new TreeMap<>();
    private final Map<String, Long> lastTokens = new HashMap<>();
    private final SimulatedGroup group;
    final MaintenanceOracle oracle = new MaintenanceOracle();
    private int pendingRings;

    /** The stops that did not have their planned time. */
    final List<String> hurriedStops = new ArrayList<>();

    /** Runs the group's steps. They take no time, except just before a partition, when they wait in this queue. */
    private final Queue<Runnable> groupSteps = new ArrayDeque<>();

    private boolean isCongested;

    /** The skew that the nodes assume. A test lowers it to show that the checks can fail. */
    long assumedSkewMillis = SKEW_MILLIS;

    /** The guarantee of the rings that form from now on, unless there are only two nodes. */
    Guarantee guarantee = Guarantee.LEASE;

    /** How long after the end of a lease a guard kills its instance. A test raises it to show that the checks can fail. */
    long guardStopMillis = InstanceLease.STOP_MILLIS;

    /** If not 0, "db" has a mount that outlives its lease, until a watchdog with this timeout fires. */
    long watchdogMillis;

    /** Whether the nodes report their watchdog. A test clears it to show that the checks can fail. */
    boolean reportsWatchdog = true;

    /** Whether each boot has its own host id. A test clears it to show that the checks can fail. */
    boolean reportsHostIds = true;

    /** By application, when the instance ends whose machine a copy has displaced. */
    private final Map<String, Long> displacedEndNanos = new HashMap<>();

    /** The nodes that never have a supervisor. */
    Set<Integer> daemonIds = Set.of();

    long epochSeconds = 1_800_000_000;
    boolean hasQuorumProvider = true;

    /** Creates a cluster whose nodes are down. Two nodes use {@code two_node}. */
    SimulatedCluster(int size, Random random) {
        this.random = random;
        oracle.isEnabled = size != 2;
        long seed = random.nextLong();
        loop.advanceNanos(ClockOrigins.nanos(seed));
        group = new SimulatedGroup(seed, size);
        group.runOn(step -> {
            if (isCongested) {
                groupSteps.add(step);
            } else {
                loop.execute(step);
            }
        });
        IntStream.rangeClosed(1, size).forEach(id -> nodes.put(id, new Node(id)));
        nodes.keySet().forEach(group::crash);
        renewLeases();
    }

    private void renewLeases() {
        nodes.values().forEach(Node::renewLease);
        loop.newTimer(this::renewLeases).start(TimeUnit.MILLISECONDS.toNanos(RENEWAL_MILLIS));
    }

    private FailoverTimes times() {
        if (nodes.size() == 2) {
            return new FailoverTimes(Guarantee.NONE, 3000, 0, SKEW_MILLIS, 0, 0);
        }
        return guarantee == Guarantee.LEASE
                ? new FailoverTimes(guarantee, 3000, LEASE_MILLIS, LEASE_MILLIS, 0, 0)
                : new FailoverTimes(guarantee, 3000, 0, SKEW_MILLIS, 0, assumedSkewMillis);
    }

    /** Advances the time until the application runs on this node, and returns the milliseconds that this took. */
    long millisUntilOwner(String name, int nodeId) {
        long millis = 0;
        for (; !owners(name).contains(nodeId); millis += 10) {
            assertTrue(millis < SETTLE_MILLIS, "Node " + nodeId + " has not started " + name);
            advance(10);
        }
        return millis;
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
        congest();
        nodes.values().stream()
                .filter(node -> node.side != 0 && sides[node.id - 1] == 0)
                .forEach(node -> group.crash(node.id));
        // A frozen node is cut off from all others.
        group.change(nodes.values().stream()
                .collect(Collectors.groupingBy(
                        node -> node.isFrozen ? -node.id : sides[node.id - 1],
                        TreeMap::new,
                        Collectors.mapping(node -> node.id, Collectors.toSet())))
                .values());
        nodes.values().forEach(node -> node.moveTo(sides[node.id - 1]));
        IntStream.of(sides).filter(side -> side != 0).distinct().forEach(side -> {
            pendingRings++;
            boolean isMajority =
                    2 * IntStream.of(sides).filter(each -> each == side).count() > nodes.size();
            if (isMajority
                    && nodes.values().stream()
                            .anyMatch(node -> node.lease.current().isRequired())) {
                loop.newTimer(() -> formRing(side)).start(TimeUnit.MILLISECONDS.toNanos(LEASE_MILLIS));
            } else {
                within(SKEW_MILLIS, () -> formRing(side));
            }
        });
    }

    /**
     * Boots a copy of a running machine, which takes its place in the ring without a wait. The original gets no more
     * packets, and keeps its instances for as long as any isolated node.
     */
    void bootCopy(int id) {
        Node node = node(id);
        Lease lease = node.lease.current();
        long ownerEndNanos =
                lease.isRequired() ? lease.endNanos() : loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SKEW_MILLIS);
        for (String name : node.instances.keySet()) {
            long stopMillis = watchdogMillis > 0 && name.equals("db") ? watchdogMillis : guardStopMillis;
            displacedEndNanos.put(name, ownerEndNanos + TimeUnit.MILLISECONDS.toNanos(stopMillis));
        }
        int side = node.side;
        group.crash(id);
        node.moveTo(0);
        group.change(List.of(Set.copyOf(nodes.keySet())));
        nodes.values().forEach(each -> each.moveTo(side));
        pendingRings++;
        formRing(side);
    }

    /** Slows the group down for a moment, so that messages are in flight when the network changes. */
    private void congest() {
        isCongested = true;
        for (int rounds = random.nextInt(8); rounds > 0; rounds--) {
            advance(random.nextInt(30));
            group.steps(random.nextInt(12 * nodes.size()));
        }
        isCongested = false;
        groupSteps.forEach(loop::execute);
        groupSteps.clear();
    }

    private void formRing(int side) {
        pendingRings--;
        List<Node> ring = nodes.values().stream()
                .filter(node -> node.side == side && !node.isFrozen)
                .toList();
        if (ring.isEmpty()) {
            return;
        }
        List<Integer> ids = ring.stream().map(node -> node.id).toList();
        long sequence =
                ring.stream().mapToLong(node -> node.storedSequence).max().orElseThrow() + 4;
        boolean isQuorate = nodes.size() == 2 || 2 * ids.size() > nodes.size();
        for (Node node : ring) {
            node.storedSequence = sequence;
            node.quorum = new QuorumState(hasQuorumProvider, isQuorate, new RingId(ids.get(0), sequence), ids);
        }
        ring.forEach(Node::ringFormed);
    }

    /** A callback of the group that has yet to reach a supervisor. */
    private record Event(boolean changesGroup, Runnable callback) {}

    /** A machine with its supervisor. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    final class Node {
        private final int id;
        private final Map<String, Long> instances = new TreeMap<>();
        private final Map<String, LocalState> states = new TreeMap<>();
        private final Queue<Event> inbox = new ArrayDeque<>();
        private final AtomicLong highestToken = new AtomicLong();
        private final NodeLease lease = new NodeLease(loop::nanoTime);
        private final Cpg cpg = delayedCpg();
        private QuorumState quorum = QuorumState.UNDECIDED;
        private boolean isFormingRing;
        private @Nullable Supervisor supervisor;
        private boolean isFrozen;
        private long storedToken;
        private long boots;
        long storedSequence;
        MaintenanceModes storedModes = MaintenanceModes.NONE;

        /** Whether writes of the fencing token and of the maintenance modes complete. */
        boolean hasDisk = true;

        /** What an instance reports shortly after its start. */
        Progress started = new Progress(Phase.RUNNING, 0, "", "", "", false);

        /** Whether an instance exits in a planned stop. */
        boolean stops = true;

        /** Runs at the end of each check of the host. Without it, the node has nothing to check. */
        @Nullable
        Runnable duringHostCheck;

        private final Map<String, Progress> progress = new HashMap<>();
        private int side;

        Node(int id) {
            this.id = id;
            lease.useLoop(loop);
            NAMES.forEach(name -> states.put(name, new LocalState(Availability.READY, false)));
        }

        Placement placement() {
            return Objects.requireNonNull(supervisor).placement;
        }

        /** Makes a maintenance request. It never completes if the node is down or frozen. */
        CompletableFuture<SortedMap<String, SingletonStatus>> request(MaintenanceRequest request) {
            Supervisor current = Objects.requireNonNull(supervisor, "The node has never been switched on or off");
            return side == 0 || isFrozen
                    ? new CompletableFuture<>()
                    : oracle.watch(request, current::isActive, () -> current.changes.start(request));
        }

        CompletableFuture<String> dryRun(MaintenanceRequest request) {
            return Objects.requireNonNull(supervisor).changes.dryRun(request);
        }

        private QuorumState state() {
            return quorum.quorate() && !lease.current().covers(quorum.ring(), loop.nanoTime())
                    ? new QuorumState(true, false, quorum.ring(), quorum.members())
                    : quorum;
        }

        private void ringFormed() {
            Lease before = lease.current();
            boolean keepsLease = quorum.quorate() && before.isRequired() && !before.hasEnded(loop.nanoTime());
            setLease(times(), quorum.quorate() ? LEASE_MILLIS : 0, keepsLease);
            within(500, () -> placement().checkQuorum());
            isFormingRing = false;
            for (int i = 0; i < inbox.size(); i++) {
                within(30, this::handleEvent);
            }
        }

        private void renewLease() {
            long promises = nodes.values().stream()
                    .filter(other -> other.side == side && !other.isFrozen && other.quorum.equals(quorum))
                    .count();
            Lease before = lease.current();
            if (before.isRequired() && quorum.quorate() && !isFrozen && 2 * promises > nodes.size()) {
                setLease(before.times(), LEASE_MILLIS, !before.hasEnded(loop.nanoTime()));
            }
            if (side != 0) {
                placement().checkQuorum();
            }
            if (!isFrozen) {
                lease.requestRenewal();
            }
        }

        private void setLease(FailoverTimes times, long millis, boolean isUnbroken) {
            long first = isUnbroken
                    ? lease.current().firstRingSequence()
                    : quorum.ring().sequence();
            lease.update(new Lease(times, loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), first));
        }

        /** Freezes the JVM until the node is powered off. Its instances and their guards keep running. */
        void freeze() {
            isFrozen = side != 0;
        }

        private void moveTo(int next) {
            if (side == 0 || next == 0) {
                isFrozen = false;
                lease.update(Lease.NOT_REQUIRED);
                quorum = QuorumState.UNDECIDED;
                highestToken.set(0);
                boots++;
                replaceSupervisor();
            }
            boolean isBooting = side == 0 && next != 0;
            side = next;
            isFormingRing = true;
            if (isBooting) {
                group.restart(id);
                setJoined(true);
            }
        }

        private void replaceSupervisor() {
            instances.clear();
            progress.clear();
            inbox.clear();
            Supervisor previous = supervisor;
            supervisor = new Supervisor(this);
            if (previous != null) {
                previous.membership.use(null);
            }
            publish(Set.of());
        }

        /** As with the real supervisor, an unfit spare always reports what it lacks. */
        private Progress progressOf(String name, LocalState state) {
            Progress reported = progress.getOrDefault(name, state.progress());
            boolean isUnfitSpare = state.isUnfit() && reported.phase() == Phase.DOWN;
            return new Progress(
                    reported.phase(),
                    reported.restartMillis(),
                    reported.lastFailure(),
                    reported.blocker(),
                    (isUnfitSpare ? state.progress() : reported).pending(),
                    reported.isStartRequested());
        }

        private void publish(Set<Long> returnedTokens) {
            Map<String, LocalState> all = new TreeMap<>();
            states.forEach((name, state) -> all.put(
                    name,
                    new LocalState(
                            state.availability(),
                            state.isCrashLooping(),
                            progressOf(name, state),
                            state.ownedToken(),
                            state.isUnfit(),
                            state.cannotUnmount(),
                            state.isExcluded())));
            placement()
                    .setResources(
                            Map.of("db", new Resources(List.of("db.mount"), reportsWatchdog ? watchdogMillis : 0)));
            placement().localChanged(all, returnedTokens);
        }

        void blockUnmount(String name) {
            states.put(name, new LocalState(Availability.READY, false, Progress.NONE, 0, false, true));
            report(name, new Progress(Phase.STOPPING, 0, "is busy", "It cannot unmount.", "", false));
        }

        void report(String name, Progress next) {
            progress.put(name, next);
            publish(Set.of());
        }

        /** Requests an instance of a frozen singleton, without the checks of "carousel sam start". */
        void requestFrozenStart(String name) {
            if (side != 0 && !isFrozen && !instances.containsKey(name)) {
                report(name, new Progress(Phase.DOWN, 0, "", "", "", true));
            }
        }

        /** Returns the node's cpg service, whose callbacks pass through the inbox. */
        private Cpg delayedCpg() {
            return (Cpg) Proxy.newProxyInstance(
                    Cpg.class.getClassLoader(), new Class<?>[] {Cpg.class}, (self, method, arguments) -> {
                        if (method.getName().equals("equals")) {
                            return arguments[0] == self;
                        }
                        if (method.getName().equals("nodesWithoutSupervisorState")) {
                            return daemonIds;
                        }
                        return group.cpg(id, SERVICE_PROCESS_ID)
                                .join((String) arguments[0], delayed((InternalGroupListener) arguments[1]));
                    });
        }

        private InternalGroupListener delayed(InternalGroupListener listener) {
            return new InternalGroupListener() {
                @Override
                public void delivered(GroupMember sender, ByteBuffer message) {
                    post(new Event(false, () -> listener.delivered(sender, message)));
                }

                @Override
                public void groupChanged(InternalGroupChange change) {
                    post(new Event(true, () -> listener.groupChanged(change)));
                }

                @Override
                public void sessionEnded(String reason) {
                    // The backlog is discarded, and the call does not wait for a ring.
                    inbox.clear();
                    post(new Event(false, () -> listener.sessionEnded(reason)));
                }
            };
        }

        private void post(Event event) {
            inbox.add(event);
            within(30, this::handleEvent);
        }

        /** The group changes at the moment of a partition, but a node learns of that only with its next ring. */
        private void handleEvent() {
            Event next = inbox.peek();
            if (next != null && !isFrozen && !(next.changesGroup() && isFormingRing)) {
                inbox.remove().callback().run();
            }
        }

        /** Starts or stops the cpg bundle. */
        void setJoined(boolean next) {
            if (side != 0) {
                Objects.requireNonNull(supervisor).membership.use(next && !daemonIds.contains(id) ? cpg : null);
            }
        }

        /** Ends the supervisor's session, as the cpg service does if its backlog is too large. */
        void endSession() {
            group.endSessions(id, "the backlog is too large");
        }

        /** Hands the singletons over, as at a clean stop. */
        void handOver() {
            placement().leave(false);
            for (int waitedMillis = 0;
                    waitedMillis < STOP_TIMEOUT_MILLIS + 1000 && !placement().isHandedOver();
                    waitedMillis += 10) {
                advance(10);
            }
            setJoined(false);
        }

        /** Begins the node's shutdown, in which every node has one vote. */
        void beginShutdown() {
            placement().leave(true);
            within(300, () -> placement().setVotes(members -> 2 * members.size() > nodes.size()));
        }

        void updateBundle() {
            handOver();
            replaceSupervisor();
            setJoined(true);
        }

        /** Ends the instance, if there is one, and sets the application's state. Null removes the application. */
        void exit(String name, @Nullable LocalState next) {
            Long token = instances.remove(name);
            if (token != null) {
                lease.release(token);
                progress.remove(name);
            }
            states.compute(name, (key, before) -> next);
            publish(token == null ? Set.of() : Set.of(token));
        }
    }

    /** One activation of the sam bundle. */
    private final class Supervisor implements Placement.Actions {
        private final Node node;
        private final Placement placement;
        private final PlacementGroup membership;
        private final MaintenanceChanges changes;
        private final Map<String, Permit> permits = new HashMap<>();

        Supervisor(Node node) {
            this.node = node;
            FencingTokens tokens = new FencingTokens(
                    node.highestToken,
                    node.storedToken,
                    () -> epochSeconds * 1000 + TimeUnit.NANOSECONDS.toMillis(loop.nanoTime()));
            NodeNames names =
                    new NodeNames(nodes.keySet().stream().collect(Collectors.toMap(id -> id, id -> "n" + id)));
            placement = new Placement(
                    new PlacementSettings(node.id, nodes.keySet(), names),
                    loop,
                    node::state,
                    node.lease::current,
                    tokens,
                    new MaintenanceReplica(loop, tokens, node.storedModes, this::storeModes),
                    this);
            placement.setHostId(reportsHostIds ? node.boots : 0);
            membership = new PlacementGroup(loop, placement);
            changes = new MaintenanceChanges(loop, placement);
        }

        private CompletableFuture<Void> storeModes(MaintenanceModes modes) {
            CompletableFuture<Void> written = new CompletableFuture<>();
            within(50, () -> {
                if (isActive() && node.hasDisk) {
                    node.storedModes = modes;
                    written.complete(null);
                }
            });
            return written;
        }

        private boolean isActive() {
            return equals(node.supervisor) && !node.isFrozen;
        }

        @Override
        public void send(PlacementReport report) {
            if (isActive()) {
                membership.send(report);
            }
        }

        @Override
        public void start(String name, long token, Lease lease) {
            if (isActive()) {
                assertEquals(List.of(), owners(name), "Node " + node.id + " starts a second instance of " + name);
                assertTrue(
                        displacedEndNanos.getOrDefault(name, loop.nanoTime()) - loop.nanoTime() <= 0,
                        "Node " + node.id + " starts a second instance of " + name
                                + " next to that of a displaced machine");
                long last = lastTokens.getOrDefault(name, 0L);
                assertTrue(
                        (double) token > (double) last,
                        "The token " + token + " of " + name + " does not exceed " + last + " as a double");
                Progress before = node.progress.remove(name);
                oracle.starting(name, node.id, before != null && before.isStartRequested());
                loop.newTimer(() -> {
                            if (isActive() && node.instances.getOrDefault(name, 0L) == token) {
                                node.report(name, node.started);
                            }
                        })
                        .start(TimeUnit.MILLISECONDS.toNanos(START_MILLIS));
                lastTokens.put(name, token);
                node.instances.put(name, token);
                Permit permit = node.lease.grant(token, lease);
                permits.put(name, permit);
                LoopTimer guard = loop.newTimer(() -> kill(name, token));
                permit.lease().passTo(endNanos -> {
                    guard.cancel();
                    endNanos.ifPresent(nanos ->
                            guard.start(nanos - loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(guardStopMillis)));
                    return true;
                });
                if (hasMount(name)) {
                    sendKeepalive(name, permit, loop.newTimer(() -> end(name, token)));
                }
            }
        }

        @Override
        public void stay(String name, long token) {
            assertEquals(token, node.instances.get(name));
            loop.newTimer(() -> {
                        node.states.put(name, new LocalState(Availability.READY, false));
                        node.report(name, new Progress(Phase.RUNNING, 0, "is busy", "", "", false));
                    })
                    .start(TimeUnit.MILLISECONDS.toNanos(500));
        }

        @Override
        public boolean checkHost(String name) {
            Runnable check = node.duringHostCheck;
            if (check != null) {
                loop.newTimer(() -> {
                            check.run();
                            placement.hostChecked(name);
                        })
                        .start(TimeUnit.MILLISECONDS.toNanos(500));
            }
            return check != null;
        }

        private boolean hasMount(String name) {
            return watchdogMillis > 0 && name.equals("db");
        }

        private void sendKeepalive(String name, Permit permit, LoopTimer reset) {
            if (isActive() && node.instances.getOrDefault(name, 0L) == permit.token()) {
                if (!permit.lease().isOverdue() || !reset.isRunning()) {
                    reset.start(TimeUnit.MILLISECONDS.toNanos(watchdogMillis));
                }
                loop.newTimer(() -> sendKeepalive(name, permit, reset)).start(TimeUnit.MILLISECONDS.toNanos(500));
            }
        }

        @Override
        public void stop(String name, long token, long timeoutMillis, String reason) {
            if (!isActive()) {
                return;
            }
            if (timeoutMillis <= InstanceLease.STOP_MILLIS) {
                hurriedStops.add(name + " on node " + node.id + ", because " + reason);
                Objects.requireNonNull(permits.get(name)).lease().stopRenewing();
            }
            if (timeoutMillis == Placement.PLANNED_STOP_MILLIS
                    && !reason.endsWith(" is stopping")
                    && !reason.endsWith(" lack quorum")) {
                oracle.stopping(name);
                if (!node.stops) {
                    return;
                }
            }
            within(Math.min(timeoutMillis, STOP_TIMEOUT_MILLIS), () -> {
                if (!node.isFrozen) {
                    kill(name, token);
                }
            });
        }

        private void kill(String name, long token) {
            if (!hasMount(name)
                    || !Objects.requireNonNull(permits.get(name)).lease().isOverdue()) {
                end(name, token);
            }
        }

        private void end(String name, long token) {
            if (node.instances.getOrDefault(name, 0L) == token) {
                node.exit(name, node.states.get(name));
            }
        }

        @Override
        public void store(long token) {
            within(50, () -> {
                if (isActive() && node.hasDisk) {
                    node.storedToken = token;
                    placement.stored(token);
                }
            });
        }

        @Override
        public void updated() {
            changes.placementChanged();
        }
    }
}
