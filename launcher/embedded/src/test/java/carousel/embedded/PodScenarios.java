package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.CoordinatorStatus;
import carousel.blocks.CoordinatorStatus.State;
import carousel.blocks.LockHandle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Real nodes with host names on loopback addresses. A hosts file applies to a whole JVM, so each has its own. */
final class PodScenarios {
    enum Scenario {
        SCALING,
        SECOND_STATE,
        OTHER_NAMESPACE,
        CACHED_ADDRESS,
        FORCED_DELETION,
        SERVICE_NAME
    }

    private static final String HOSTS = "jdk.net.hosts.file";
    private static final String PODS = "carousel.pods";
    private static final String THIRD_POD = "third-pod";

    private final Path hosts = Path.of(System.getProperty(HOSTS));
    private final int pods = Integer.getInteger(PODS, 6);
    private final LoopbackNodes cluster = new LoopbackNodes(Math.max(pods, 6));
    private final Map<String, List<String>> records = new TreeMap<>();

    static ProcessBuilder jvm(Path hosts, String argument) {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dsun.net.inetaddr.ttl=0",
                        "-D" + HOSTS + "=" + hosts,
                        "-D" + PODS + "=" + Integer.getInteger(PODS, 6),
                        "-cp",
                        System.getProperty("java.class.path"),
                        PodScenarios.class.getName(),
                        argument)
                .redirectErrorStream(true);
    }

    public static void main(String[] arguments) {
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        try {
            new PodScenarios().run(arguments[0]);
            Runtime.getRuntime().halt(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        }
    }

    private void run(String argument) throws Exception {
        if (argument.equals(THIRD_POD)) {
            pod("shop", 3, 3).start();
            System.in.readAllBytes(); // The stream ends with the parent.
            return;
        }
        switch (Scenario.valueOf(argument)) {
            case SCALING -> furtherPodsJoinAndLeave();
            case SECOND_STATE -> youngerStateStops();
            case OTHER_NAMESPACE -> anotherClustersListIsIgnored();
            case CACHED_ADDRESS -> replacedPodWaitsForDirectLinks();
            case FORCED_DELETION -> replacementWaitsForTheVolume();
            case SERVICE_NAME -> serviceNameIsRejected();
        }
    }

    private static String name(String namespace, int id) {
        return "orders-" + (id - 1) + ".orders." + namespace;
    }

    private NodeBuilder pod(String namespace, int initialSize, int id) {
        return Carousel.cluster("orders")
                .discover("orders." + namespace, initialSize)
                .localAddress("orders-" + (id - 1))
                .unencrypted()
                .failureTimeout(Duration.ofSeconds(5))
                .timeout(Duration.ofMinutes(4))
                .dataDirectory(hosts.resolveSibling(namespace + id));
    }

    private void publish(String name, String... addresses) throws IOException {
        records.put(name, List.of(addresses));
        StringBuilder text = new StringBuilder();
        records.forEach((key, values) -> values.forEach(address -> text.append(address + " " + key + "\n")));
        Files.move(Files.writeString(hosts.resolveSibling("next"), text), hosts, StandardCopyOption.ATOMIC_MOVE);
    }

    private void publishPods(int count) throws IOException {
        for (int id = 1; id <= count; id++) {
            publish(name("shop", id), cluster.address(id));
        }
    }

    private CoordinatorStatus status(int node) {
        return cluster.node(node).coordinator().status();
    }

    private Set<Integer> nodelist(int node) {
        return cluster.node(node).status().nodeNames().keySet();
    }

    private long increment(int node) {
        return cluster.node(node).counter("invoices").incrementAndGet();
    }

    private void furtherPodsJoinAndLeave() throws IOException {
        publishPods(pods);
        cluster.start(id -> pod("shop", 3, id), 1, 2, 3, 4);
        LockHandle held = cluster.node(4).lock("jobs").tryAcquire().orElseThrow();
        int[] later = IntStream.rangeClosed(5, pods).toArray();
        cluster.start(id -> pod("shop", 3, id), later);
        assertEquals(1, increment(pods));
        assertEquals(List.of(1, 2, 3), status(pods).voters());
        assertEquals(1, status(pods).tolerableFailures());

        IntStream.of(later)
                .mapToObj(id -> LoopbackNodes.inBackground(() -> cluster.stop(id)))
                .toList()
                .forEach(CompletableFuture::join);
        await("the pods have left", () -> nodelist(1).equals(Set.of(1, 2, 3, 4)));
        cluster.start(id -> pod("shop", 3, id), 5); // Its stored list still contains it.
        assertEquals(2, increment(5));
        assertTrue(held.isHeld());

        cluster.stop(5, 4, 3);
        await("no failure is tolerated", () -> status(1).reason().contains("one more failure"));
        assertEquals(0, status(1).tolerableFailures());
    }

    private void youngerStateStops() throws IOException {
        publishPods(3);
        cluster.start(id -> pod("shop", 1, id), 1, 2, 3);
        cluster.node(1).addMember(2, name("shop", 2));
        cluster.node(1).addMember(3, name("shop", 3));
        assertEquals(1, increment(2));
        await("all know the voters", () -> status(3).voters().size() == 3);
        cluster.stop(1, 2, 3);

        cluster.start(id -> pod("shop", 1, id).dataDirectory(hosts.resolveSibling("empty")), 1);
        cluster.start(id -> pod("shop", 1, id), 2, 3);
        assertEquals(State.CONFLICT, status(1).state()); // The others become available only afterwards.
        assertEquals(2, increment(2));

        cluster.stop(1);
        cluster.start(id -> pod("shop", 1, id).dataDirectory(hosts.resolveSibling("emptied")), 1);
        assertEquals(3, increment(1));
        await("the conflict has ended", () -> status(2).conflict().isEmpty());
    }

    private void anotherClustersListIsIgnored() throws IOException {
        publishPods(3);
        cluster.start(id -> pod("shop", 3, id), 1, 2, 3);
        cluster.stop(3);
        publish(name("test", 1), cluster.address(3));
        publish(name("test", 2), cluster.address(4));
        cluster.start(node -> pod("test", 1, node - 2), 3, 4);

        cluster.stop(2);
        cluster.start(id -> pod("shop", 3, id), 2); // It calls the outdated address while it starts.
        assertEquals(1, increment(2));
        assertEquals(1, increment(4));
        assertEquals(name("shop", 3), cluster.node(2).status().nodeNames().get(3));
        assertFalse(Files.exists(hosts.resolveSibling("shop2/members")));
        assertTrue(status(2).conflict().isEmpty() && status(3).conflict().isEmpty());
    }

    private void replacedPodWaitsForDirectLinks() throws IOException {
        publishPods(3);
        Path cached = Files.copy(hosts, hosts.resolveSibling("cached"));
        jvm(cached, THIRD_POD).redirectOutput(ProcessBuilder.Redirect.INHERIT).start();
        cluster.start(id -> pod("shop", 3, id), 1, 2);
        cluster.stop(2);
        publish(name("shop", 2), cluster.address(5));
        cluster.start(id -> pod("shop", 3, id).awaitMajority(false), 2);
        await("the pod explains its wait", () -> status(2).reason().contains("no direct link to the nodes [3]"));
        assertEquals(State.JOINING, status(2).state());

        Files.copy(hosts, cached, StandardCopyOption.REPLACE_EXISTING);
        cluster.node(2).awaitAvailable(Duration.ofMinutes(2));
        LockHandle held = cluster.node(2).lock("jobs").tryAcquire().orElseThrow();
        cluster.stop(1);
        assertEquals(1, increment(2));
        assertTrue(held.isHeld());
    }

    private void replacementWaitsForTheVolume() throws IOException {
        publishPods(1);
        cluster.start(id -> pod("shop", 1, 1), 1);
        assertEquals(1, increment(1));
        publish(name("shop", 1), cluster.address(2));
        NodeBuilder impatient = pod("shop", 1, 1).timeout(Duration.ofMillis(300));
        assertTrue(assertThrows(IllegalStateException.class, impatient::start)
                .toString()
                .contains("still in use after 300 ms"));

        CompletableFuture<?> replacement = LoopbackNodes.inBackground(() -> cluster.start(id -> pod("shop", 1, 1), 2));
        assertEquals(2, increment(1));
        cluster.stop(1);
        replacement.join();
        assertEquals(3, increment(2));
    }

    private void serviceNameIsRejected() throws IOException {
        NodeBuilder builder =
                Carousel.cluster("orders").members("orders.shop").inMemory().unencrypted();
        publish("orders.shop", cluster.address(1));
        cluster.start(id -> builder, 1);
        assertEquals(1, increment(1));

        publish("orders.shop", cluster.address(1), "192.0.2.1"); // No packet is sent to the second address.
        await("the first instance has stopped", () -> status(1).state() == State.CONFLICT);
        assertTrue(status(1).reason().contains("StatefulSet"));
        assertTrue(assertThrows(IllegalStateException.class, builder::start)
                .toString()
                .contains("also resolves to [192.0.2.1]"));

        publish("orders.shop", cluster.address(2), cluster.address(1));
        assertTrue(assertThrows(IllegalStateException.class, builder::start)
                .toString()
                .contains("also leads to"));
    }
}
