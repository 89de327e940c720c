package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.file.LocalSection;
import carousel.service.maglev.internal.common.health.BackendProber;
import carousel.service.maglev.internal.common.health.CheckResult;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.NodeCondition;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer;
import carousel.service.maglev.internal.floating.FloatingHost;
import carousel.service.maglev.internal.floating.TestHost;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Balancers in one process group and in virtual time. */
public final class TestCluster {
    static final int MAX_NODES = 5;

    /** What the JVM reports for the distribution's -Xmx256m. */
    public static final long DEFAULT_HEAP_BYTES = 259_522_560;

    final ManualLoop loop = new ManualLoop();
    final SimulatedGroup network;
    final Map<Integer, Node> nodes = new TreeMap<>();

    /** The content of each node's state file. */
    final Map<Integer, byte[]> disks = new TreeMap<>();

    /** The heaps of the nodes that start next, if they are not the default. */
    final Map<Integer, Long> heapBytes = new TreeMap<>();

    private final Executor reconciler;
    boolean isQuorate = true;

    /** How many nodes a ring needs for quorum, in addition to {@link #isQuorate}. */
    int quorum = 1;

    /** Creates a cluster whose group delivers everything whenever the loop runs. */
    TestCluster() {
        this(1, Runnable::run);
        network.runOn(loop);
    }

    /**
     * Creates a cluster whose group moves only when the test takes its steps.
     *
     * @param reconciler runs the passes that build and install the lookup tables
     */
    TestCluster(long seed, Executor reconciler) {
        this.reconciler = reconciler;
        network = new SimulatedGroup(seed, MAX_NODES);
    }

    /** One balancer with a plane in memory, and the backends that it cannot reach. */
    final class Node implements BackendProber {
        final FakeIcmap map = new FakeIcmap();
        final Set<String> unreachable = new HashSet<>();
        final Set<String> ownAddresses = new HashSet<>();
        boolean canRunChecks = true;
        final MemoryPlane plane = new MemoryPlane(loop::nanoTime);
        final Installer installer =
                new Installer(reconciler, new RouteAnnouncer(Runnable::run, loop::nanoTime, Duration.ofSeconds(10)));
        final Balancer balancer;
        final LocalSection section;

        /** The keys of the file and the programs that the node would run, with their prefix. */
        Map<String, String> programs = Map.of();

        private Map<String, String> file;
        FloatingHost.Assignment assignment = FloatingHost.Assignment.NONE;

        private Node(int id, Map<String, String> keys) {
            keys.forEach(this::set);
            file = keys;
            section = new LocalSection(
                    "test", disks.getOrDefault(id, new byte[0]), bytes -> disks.put(id, bytes), all -> programs = all);
            section.setFile(withPrefix(keys));
            installer.add(plane, 0, 1);
            balancer = new Balancer(
                    id,
                    loop,
                    map,
                    section,
                    network.cpg(id),
                    () -> isQuorate && network.ring(id).size() >= quorum,
                    () -> "%032x".formatted(id),
                    installer,
                    this,
                    new TestHost(next -> assignment = next),
                    new Capacity(heapBytes.getOrDefault(id, DEFAULT_HEAP_BYTES)));
            balancer.nodeEnteredRing(network.ringId(id).sequence());
        }

        @Override
        public void check(Probe probe, Consumer<CheckResult> callback) {
            loop.execute(() -> callback.accept(canRunChecks ? result(probe) : CheckResult.unavailable("no process")));
        }

        private CheckResult result(Probe probe) {
            return unreachable.contains(probe.address().getHostAddress())
                    ? CheckResult.failed("no response")
                    : CheckResult.PASSED;
        }

        @Override
        public void findLocal(Set<InetAddress> addresses, Consumer<Set<InetAddress>> callback) {
            loop.execute(() -> callback.accept(addresses.stream()
                    .filter(address -> ownAddresses.contains(address.getHostAddress()))
                    .collect(Collectors.toSet())));
        }

        /** Changes the map as the cmap service does at a reload, and notifies the balancer. */
        void reload(Map<String, String> keys) {
            MapKeys.difference(new TreeMap<>(file), new TreeMap<>(keys))
                    .forEach((key, value) ->
                            value.ifPresentOrElse(text -> set(key, text), () -> map.delete("maglev." + key)));
            file = keys;
            section.setFile(withPrefix(keys));
            balancer.fileRead();
        }

        /** Returns the agreed keys without the generated hash key. */
        Map<String, String> running() {
            Map<String, String> keys =
                    new TreeMap<>(Objects.requireNonNull(balancer.agreed()).keys());
            keys.remove(MapKeys.HASH_KEY);
            return keys;
        }

        void set(String key, String value) {
            map.set("maglev." + key, CmapValue.of(value));
        }

        ForwardingState state() {
            return Objects.requireNonNull(installer.current());
        }

        NodeCondition condition() {
            return Objects.requireNonNull(installer.condition());
        }

        AddressReadiness.Status readiness() {
            return condition().readiness().of(Packets.address("192.0.2.10"));
        }

        Pool pool() {
            return Objects.requireNonNull(state().pools().get("web"));
        }

        Backend.State backend(String name) {
            return pool().backends().stream()
                    .filter(backend -> backend.name().equals(name))
                    .findFirst()
                    .orElseThrow()
                    .state();
        }

        String digest() {
            return Objects.requireNonNull(installer.pools().get("web")).digest();
        }
    }

    /** Returns the keys in every node's file. */
    public static Map<String, String> keys() {
        return new TreeMap<>(Map.of(
                "tunnel.1", "10.99.0.1",
                "tunnel.2", "10.99.0.2",
                "tunnel.3", "10.99.0.3",
                "vip.web.addr", "192.0.2.10",
                "vip.web.port", "80",
                "pool.web.backends", "10.77.0.11 10.77.0.12 10.77.0.13",
                "check.web.port", "80"));
    }

    private static Map<String, String> withPrefix(Map<String, String> keys) {
        return keys.entrySet().stream().collect(Collectors.toMap(key -> "maglev." + key.getKey(), Map.Entry::getValue));
    }

    Node add(int id, Map<String, String> keys) {
        Node node = new Node(id, keys);
        nodes.put(id, node);
        return node;
    }

    /** Starts three nodes and lets them agree. */
    void start() {
        for (int id = 1; id <= 3; id++) {
            add(id, keys());
        }
        loop.advanceMillis(500);
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** Kills the process of a balancer. */
    void kill(int id) {
        network.kill(id);
        node(id).balancer.stop();
        nodes.remove(id);
        loop.advanceMillis(100);
    }

    void assertAllEqual() {
        Node first = nodes.values().iterator().next();
        for (Node node : nodes.values()) {
            assertEquals(first.state().epoch(), node.state().epoch());
            assertEquals(first.pool().table().slots(), node.pool().table().slots());
            assertEquals(first.digest(), node.digest());
            assertEquals(first.map.entries(""), node.map.entries(""));
        }
    }
}
