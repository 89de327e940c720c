package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.satellite.Satellites;
import carousel.itest.support.TestCluster;
import carousel.itest.support.TestNode;
import carousel.itest.support.TestSatellite;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.traffic.GroupEventLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.osgi.framework.BundleContext;

/** Three parents and many satellites in this JVM, with a member of one group on each. */
final class SatelliteCrowd implements AutoCloseable {
    /** Only ends a test that hangs. This JVM does both ends of all TLS handshakes, on a busy host ten per second. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String COMMAND = "carousel.service.satellite.internal.SatellitesCommand";

    final TestCluster cluster;
    private final Map<Integer, GroupEventLog> notes = new HashMap<>();
    private final Map<Integer, CpgSession> sessions = new HashMap<>();

    SatelliteCrowd(int satellites) {
        cluster = TestCluster.of(3)
                .satellites(satellites)
                .set("totem.large_groups", "crowd")
                .set("satellites.rebalance", "no") // the tests decide where the satellites are
                .tokenMillis(5000) // hundreds that begin at once hold up everything in this JVM
                .distribution(Path.of(System.getProperty("full.dir")))
                .timeout(TIMEOUT)
                .start();
        cluster.awaitRing();
        cluster.awaitSatellites();
    }

    /** Turns on automatic rebalancing at its highest speed. */
    void startRebalancing() {
        cluster.reconfigure(plan -> plan.set("satellites.rebalance", "yes")
                .set("satellites.rebalance_delay", "1")
                .set("satellites.rebalance_rate", "16"));
    }

    TestSatellite satellite(int id) {
        return cluster.satellites().get(id - cluster.satellites().get(0).id());
    }

    /** A member on a node or satellite, told of everything from now on. */
    void join(int id, Cpg cpg) {
        GroupEventLog listener = new GroupEventLog();
        notes.put(id, listener);
        sessions.put(id, cpg.join("crowd", listener));
    }

    /** The ring's nodes first: a member is told of no join that was ordered before its own. */
    void joinAll() throws InterruptedException {
        cluster.nodes().forEach(node -> join(node.id(), node.service(Cpg.class)));
        awaitMembers(notes.size());
        cluster.satellites().forEach(satellite -> join(satellite.id(), satellite.cpg()));
        awaitMembers(notes.size());
    }

    GroupEventLog eventLog(int id) {
        return notes.get(id);
    }

    void send(int id, String text) throws ExecutionException, InterruptedException {
        Await.result(
                "satellite " + id + " has sent its message",
                TIMEOUT,
                sessions.get(id).multicast(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))));
    }

    /** Waits until all who are left see so many members. */
    void awaitMembers(int count) throws InterruptedException {
        Await.untilAsserted(count + " members", TIMEOUT, () -> {
            Map<Integer, List<Integer>> seen = new TreeMap<>();
            notes.forEach((id, listener) -> seen.computeIfAbsent(listener.members(), _ -> new ArrayList<>())
                    .add(id));
            if (!seen.keySet().equals(Set.of(count))) {
                throw new AssertionError("numbers of members, and the nodes that see them: " + seen + "; " + held());
            }
        });
    }

    /** Somebody is not there any more. */
    void forget(int id) {
        notes.remove(id);
        sessions.remove(id);
    }

    /** Waits until each of those who are left had so many messages. */
    void awaitMessages(int count) throws InterruptedException {
        Await.until(
                "all have " + count + " messages",
                TIMEOUT,
                () -> notes.values().stream()
                        .allMatch(listener -> listener.messages().size() >= count));
    }

    /** Waits until this message is the last that each of those who are left had. */
    void awaitLast(String message) throws InterruptedException {
        Await.until(
                "all have " + message,
                TIMEOUT,
                () -> notes.values().stream().allMatch(listener -> {
                    List<String> messages = listener.messages();
                    return !messages.isEmpty()
                            && messages.get(messages.size() - 1).equals(message);
                }));
    }

    /** The last messages that somebody had; all who are left have the same. */
    List<String> common(int count) {
        Set<List<String>> seen = new HashSet<>();
        notes.values().forEach(listener -> {
            List<String> messages = listener.messages();
            seen.add(messages.subList(Math.max(0, messages.size() - count), messages.size()));
        });
        assertEquals(1, seen.size(), () -> "they had different messages: " + seen);
        return seen.iterator().next();
    }

    /** How many satellites each parent has, by their own word. */
    Map<Integer, Integer> held() {
        Map<Integer, Integer> counts = new TreeMap<>();
        cluster.satellites().stream()
                .filter(TestSatellite::isRunning)
                .forEach(satellite -> counts.merge(satellite.parent(), 1, Integer::sum));
        return counts;
    }

    /**
     * Evens out the satellites, and waits for the result. On a busy host a connection can time out. Its satellite then
     * goes to another parent, and stays there while rebalancing is off.
     */
    void spread(Integer... parents) throws InterruptedException {
        Await.untilAsserted("satellites are spread over " + Arrays.toString(parents), TIMEOUT, () -> {
            Map<Integer, Integer> held = held();
            if (!isEven(held, parents)) {
                if (Set.of(parents).containsAll(held.keySet())) {
                    cluster.node(parents[0]).service(Satellites.class).spread().get();
                }
                throw new AssertionError(held.toString());
            }
        });
    }

    /** Waits until each of these parents has as many satellites as any other, or one more. */
    void awaitSpread(Integer... parents) throws InterruptedException {
        Await.untilAsserted("satellites are spread over " + Arrays.toString(parents), TIMEOUT, () -> {
            Map<Integer, Integer> held = held();
            if (!isEven(held, parents)) {
                throw new AssertionError(held.toString());
            }
        });
    }

    private static boolean isEven(Map<Integer, Integer> held, Integer... parents) {
        return held.keySet().equals(Set.of(parents))
                && Collections.max(held.values()) - Collections.min(held.values()) <= 1;
    }

    /** {@code carousel:satellites} on a node. */
    static String command(TestNode node, String... arguments) throws ReflectiveOperationException {
        BundleContext context = node.context();
        Object command = Arrays.stream(context.getBundles())
                .filter(bundle -> bundle.getSymbolicName().equals("carousel.service.satellite"))
                .flatMap(bundle -> Arrays.stream(bundle.getRegisteredServices()))
                .<Object>map(reference -> context.getService(reference))
                .filter(service -> service.getClass().getName().equals(COMMAND))
                .findFirst()
                .orElseThrow();
        return (String)
                command.getClass().getMethod("satellites", String[].class).invoke(command, (Object) arguments);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
