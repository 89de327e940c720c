package carousel.itest.support;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ReloadResult;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.framework.Directories;
import carousel.framework.FaultInjector;
import carousel.framework.LoopbackNetwork;
import carousel.framework.NetworkFaults;
import carousel.framework.NodeFramework;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real Carousel nodes in this JVM, for tests. Each node has its own OSGi framework, reserved loopback
 * addresses, and a configuration and state directory under a temporary directory. Neither root nor network namespaces
 * are needed.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.of(3).start()) {
 *     cluster.awaitRing();
 *     cluster.partition(Set.of(3));
 *     cluster.awaitQuorum(3, false);
 *     cluster.heal();
 *     cluster.awaitRing();
 *     Cpg cpg = cluster.node(1).service(Cpg.class);
 * }
 * }</pre>
 *
 * <p>The await methods poll until their condition holds. After the plan's timeout (15 seconds by default), they throw
 * an {@link AssertionError} that describes the actual state. The methods that start, stop and close nodes are not
 * thread-safe.
 */
public final class TestCluster implements AutoCloseable {
    /**
     * The open clusters by directory. Code in Pax Exam's container uses this to find the cluster prepared outside it.
     */
    private static final Map<String, TestCluster> OPEN = new ConcurrentHashMap<>();

    private static final long RELOAD_SECONDS = 10;

    private final LoopbackNetwork network;
    private final NetworkFaults faults = new NetworkFaults();
    private final Path directory;
    private final NodeBundles bundles;
    private final List<TestNode> nodes = new ArrayList<>();
    private final Satellites satellites;
    private ClusterPlan plan;
    private boolean closed;

    /**
     * Returns a plan for a cluster with node ids 1 to {@code size}.
     *
     * @throws IllegalArgumentException if the size is not between 1 and 250
     */
    public static ClusterPlan of(int size) {
        return new ClusterPlan(size);
    }

    TestCluster(ClusterPlan plan) throws IOException {
        this.plan = plan;
        bundles = plan.nodeBundles();
        SatelliteHost host = Satellites.host(plan);
        directory = Files.createTempDirectory("carousel-test");
        network = reserve(plan, directory);
        for (int id = 1; id <= plan.size; id++) {
            TestNode node = new TestNode(id, directory.resolve(name(id)), network, plan.timeout());
            Files.createDirectories(node.state());
            nodes.add(node);
        }
        satellites = new Satellites(host, plan, network, directory);
        writeConfigurations();
        OPEN.put(directory.toString(), this);
    }

    private static LoopbackNetwork reserve(ClusterPlan plan, Path directory) throws IOException {
        try {
            return LoopbackNetwork.reserve(plan.size, plan.links());
        } catch (IOException e) {
            Files.delete(directory);
            throw e;
        }
    }

    static String name(int node) {
        return "node" + node;
    }

    /** Returns the cluster with the given {@link #key}, or null if it is closed. */
    static @Nullable TestCluster byKey(String key) {
        return OPEN.get(key);
    }

    String key() {
        return directory.toString();
    }

    NodeBundles bundles() {
        return bundles;
    }

    String sharedPackages() {
        return plan.sharedPackages();
    }

    private void writeConfigurations() throws IOException {
        String text = plan.configuration(network);
        for (TestNode node : nodes) {
            Files.writeString(node.configuration(), text);
        }
    }

    // ---- Nodes

    /** Returns all nodes, including external ones, ordered by id. */
    public List<TestNode> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns the node with the given id.
     *
     * @param id the node id, starting at 1
     * @throws IllegalArgumentException if there is no such node
     */
    public TestNode node(int id) {
        if (id < 1 || id > nodes.size()) {
            throw new IllegalArgumentException("There is no node " + id + ", expected 1 to " + nodes.size() + ".");
        }
        return nodes.get(id - 1);
    }

    /** Returns all satellites, ordered by id. The list is empty unless the plan has satellites. */
    public List<TestSatellite> satellites() {
        return satellites.all();
    }

    /**
     * Starts all stopped nodes concurrently, except external ones, and then all stopped satellites. Blocks until the
     * nodes' frameworks are running.
     *
     * @throws IllegalStateException if a node does not start; the other nodes keep running
     */
    public TestCluster start() {
        ExecutorService starters = Executors.newCachedThreadPool();
        try {
            List<Future<?>> starts = new ArrayList<>();
            for (TestNode node : nodes) {
                if (!plan.external().contains(node.id()) && !node.isRunning()) {
                    starts.add(starters.submit(() -> start(node.id())));
                }
            }
            IllegalStateException failure = null;
            for (Future<?> start : starts) {
                try {
                    start.get();
                } catch (ExecutionException e) {
                    failure = new IllegalStateException(
                            e.getCause() == null ? e.getMessage() : e.getCause().getMessage(), e);
                }
            }
            if (failure != null) {
                throw failure;
            }
            satellites.start();
            return this;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting the nodes.", e);
        } finally {
            starters.shutdown();
        }
    }

    /**
     * Starts or restarts a node with its existing state directory. Blocks until its framework is running.
     *
     * @throws IllegalStateException if the node is already running, is external or does not start, or if the cluster is
     *     closed
     */
    public void start(int id) {
        TestNode node = node(id);
        checkNotExternal(node);
        if (closed || node.isRunning()) {
            throw new IllegalStateException(closed ? "The cluster is closed." : "Node " + id + " is already running.");
        }
        stopFramework(node); // A node that exited by itself may still be stopping.
        try {
            FaultInjector injector = new FaultInjector(network, faults);
            NodeFramework started = NodeFramework.start(
                    new NodeFramework.Identity(node.name(), node.configuration(), node.state(), plan.sharedPackages()),
                    bundles.parts(),
                    null,
                    injector::install,
                    plan.timeout());
            node.framework(started, injector);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting " + node + ".", e);
        }
    }

    /**
     * Stops a node cleanly, so that it leaves the ring first, and blocks until it has stopped. Does nothing if the node
     * is not running.
     *
     * @throws IllegalStateException if the node is external or does not stop
     */
    public void stop(int id) {
        TestNode node = node(id);
        checkNotExternal(node);
        stopFramework(node);
    }

    /**
     * Simulates a killed process. The node's packets stop immediately, without a leave message, and its addresses are
     * released shortly afterwards. Does nothing if the node is not running.
     *
     * @throws IllegalStateException if the node is external or does not stop
     */
    public void kill(int id) {
        TestNode node = node(id);
        checkNotExternal(node);
        node.disconnect();
        stopFramework(node);
    }

    private void checkNotExternal(TestNode node) {
        if (plan.external().contains(node.id())) {
            throw new IllegalStateException(node + " is external, so the test cluster cannot start or stop it.");
        }
    }

    private static void stopFramework(TestNode node) {
        NodeFramework running = node.framework();
        if (running == null) {
            return;
        }
        try {
            running.stop();
            node.markStopped();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while stopping " + node + ".", e);
        }
    }

    /**
     * Changes the configuration and reloads it, like running {@code corosync-cfgtool -R} on one node of each ring.
     * Blocks until those nodes have reloaded, for up to 10 seconds each. The other nodes reload at the same position in
     * the message order.
     *
     * @param change modifies a copy of the plan; use it to change links and configuration keys
     * @throws IllegalStateException if a node rejects the configuration or times out; the message gives the reason
     */
    public void reconfigure(Consumer<ClusterPlan> change) {
        ClusterPlan next = new ClusterPlan(plan);
        change.accept(next);
        plan = next;
        try {
            writeConfigurations();
            Set<Integer> reloaded = new HashSet<>();
            for (TestNode node : nodes) {
                if (node.isRunning() && reloaded.add(node.id())) {
                    reload(node);
                    NodeStatus status = node.status();
                    if (status != null) {
                        reloaded.addAll(status.ring().members());
                    }
                }
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new IllegalStateException("The configuration was not changed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while reloading the configuration.", e);
        }
    }

    private static void reload(TestNode node) throws ExecutionException, TimeoutException, InterruptedException {
        ReloadResult result = node.service(Cfg.class).reload().get(RELOAD_SECONDS, TimeUnit.SECONDS);
        if (!result.isApplied()) {
            throw new IllegalStateException(node + " rejected the configuration: " + result.problems());
        }
    }

    // ---- Network faults

    /**
     * Partitions the cluster. Packets between different sides are dropped on all links, including links added later.
     * This replaces any earlier partition; cut links stay cut. Packets between two external nodes are not affected.
     *
     * @param sides sets of node ids. Nodes that are not listed form one additional side, so {@code
     *     partition(Set.of(3))} separates node 3 from the rest
     * @throws IllegalArgumentException if a node is on two sides or is not in this cluster
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public final void partition(Set<Integer>... sides) {
        for (Set<Integer> side : sides) {
            side.forEach(this::node);
        }
        faults.partition(List.of(sides));
    }

    /** Removes the partition and restores all cut links. Stopped nodes stay stopped. */
    public void heal() {
        faults.heal();
    }

    /**
     * Cuts one link of a node: all packets to and from the node on that link are dropped.
     *
     * @param link the link number, 0 to 7; the link need not be configured yet
     */
    public void cutLink(int id, int link) {
        faults.cutLink(node(id).id(), checkLink(link));
    }

    /** Restores a link that {@link #cutLink} has cut. */
    public void restoreLink(int id, int link) {
        faults.restoreLink(node(id).id(), checkLink(link));
    }

    private static int checkLink(int link) {
        if (link < 0 || link >= LoopbackNetwork.MAX_LINKS) {
            throw new IllegalArgumentException(
                    "There is no link " + link + ", expected 0 to " + (LoopbackNetwork.MAX_LINKS - 1) + ".");
        }
        return link;
    }

    /** Resets the cluster between tests: heals the network, starts stopped nodes and waits for a ring of all nodes. */
    public void restore() {
        heal();
        start();
        awaitRing();
    }

    // ---- Waiting for conditions

    /** Waits until all running nodes and all external nodes are in one ring. */
    public void awaitRing() {
        awaitMembership(nodes.stream()
                .filter(node -> node.isRunning() || plan.external().contains(node.id()))
                .mapToInt(TestNode::id)
                .toArray());
    }

    /**
     * Waits until exactly these nodes form one ring and their services have synchronised. A node that the cluster did
     * not start itself is queried only after {@link CarouselOptions#cluster} has attached it.
     *
     * @param members node ids, in any order
     */
    public void awaitMembership(int... members) {
        List<Integer> expected = Arrays.stream(members).sorted().boxed().toList();
        List<TestNode> queried = expected.stream()
                .map(this::node)
                .filter(node -> node.isRunning() || !plan.external().contains(node.id()))
                .toList();
        Await.until(
                "nodes " + expected + " to form a ring",
                plan.timeout(),
                () -> areOneRing(queried, expected),
                () -> describe(queried));
    }

    private static boolean areOneRing(Collection<TestNode> queried, List<Integer> expected) {
        Set<RingId> rings = new HashSet<>();
        for (TestNode node : queried) {
            NodeStatus status = node.status();
            if (status == null
                    || !status.synchronised()
                    || status.ring().state() != RingState.OPERATIONAL
                    || !status.ring().members().equals(expected)) {
                return false;
            }
            rings.add(status.ring().ring());
        }
        return rings.size() == 1;
    }

    /**
     * Waits until a node is quorate, or until it is not.
     *
     * @param quorate the expected state. Without a quorum provider, every node that is in a ring is quorate
     */
    public void awaitQuorum(int id, boolean quorate) {
        TestNode node = node(id);
        Await.until(
                node + (quorate ? " to be quorate" : " to lose quorum"),
                plan.timeout(),
                () -> {
                    QuorumState state = node.quorum();
                    return state.quorate() == quorate
                            && node.isRunning()
                            && !state.ring().equals(RingId.NONE);
                },
                () -> describe(List.of(node)));
    }

    /**
     * Waits until the heartbeat reports a node's link to a peer as up, or as down.
     *
     * @param peer the id of the other node
     */
    public void awaitLink(int id, int peer, int link, boolean connected) {
        TestNode node = node(id);
        Await.until(
                "link " + link + " of " + node + " to " + node(peer) + (connected ? " to be up" : " to be down"),
                plan.timeout(),
                () -> {
                    NodeStatus status = node.status();
                    return status != null
                            && status.links().stream()
                                    .anyMatch(seen -> seen.hostId() == peer
                                            && seen.linkNumber() == link
                                            && seen.connected() == connected);
                },
                () -> describe(List.of(node)) + "; its links: " + links(node));
    }

    private static String links(TestNode node) {
        NodeStatus status = node.status();
        return status == null
                ? "none"
                : status.links().stream()
                        .map(link ->
                                link.linkNumber() + " to " + link.hostName() + (link.connected() ? " up" : " down"))
                        .collect(Collectors.joining(", "));
    }

    private String describe(Collection<TestNode> queried) {
        return queried.stream().map(TestNode::describe).collect(Collectors.joining("; ")) + "; " + faults;
    }

    /** Waits until every running satellite is attached to a ring node, its parent. */
    public void awaitSatellites() {
        Await.until(
                "every satellite to have a parent",
                plan.timeout(),
                satellites::areAttached,
                () -> satellites.describe() + "; " + describe(nodes));
    }

    // ---- Cleanup

    /**
     * Stops all nodes and deletes the temporary directory. The directories of external nodes are deleted when the JVM
     * exits. Further calls do nothing.
     *
     * @throws IllegalStateException if a node does not stop or the directory cannot be deleted; the rest of the cleanup
     *     is still done
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        OPEN.remove(key());
        satellites.close();
        IllegalStateException failure = null;
        for (TestNode node : nodes) {
            try {
                stopFramework(node);
            } catch (IllegalStateException e) {
                failure = e;
            }
        }
        network.close();
        try {
            deleteDirectories();
        } catch (IOException e) {
            if (failure == null) {
                failure = new IllegalStateException(
                        "Cannot delete the directory " + directory + ": " + e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Deletes the nodes' directories. An external node may still be writing, so its directory stays until JVM exit. */
    private void deleteDirectories() throws IOException {
        for (TestNode node : nodes) {
            if (!plan.external().contains(node.id())) {
                Directories.deleteRecursively(directory.resolve(node.name()));
            }
        }
        if (plan.external().isEmpty()) {
            Directories.deleteRecursively(directory);
        } else {
            Runtime.getRuntime().addShutdownHook(new Thread(this::deleteAtExit, "carousel-test-cleanup"));
        }
    }

    private void deleteAtExit() {
        try {
            Directories.deleteRecursively(directory);
        } catch (IOException e) {
            System.err.println("Cannot delete the directory " + directory + ": " + e.getMessage());
        }
    }
}
