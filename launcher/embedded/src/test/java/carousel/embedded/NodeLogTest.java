package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import carousel.api.knet.LinkStatus;
import carousel.embedded.RecordedLog.Line;
import carousel.framework.FaultInjector;
import carousel.framework.LoopbackNetwork;
import carousel.framework.NetworkFaults;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Tests what embedded nodes write to the application's log. */
class NodeLogTest {
    private static final int MAX_INFO_LINES_PER_START = 8;

    @TempDir
    Path data;

    @BeforeEach
    void record() {
        RecordedLog.start();
    }

    @AfterEach
    void stopRecording() {
        RecordedLog.stop();
    }

    private static boolean isLogged(Level level, String logger, String text) {
        return RecordedLog.lines(level).stream()
                .anyMatch(line -> line.logger().equals(logger) && line.text().contains(text));
    }

    private static List<String> eventsOf(int id) {
        String prefix = "Node " + id + " of cluster \"test\"";
        return RecordedLog.lines(Level.INFO).stream()
                .filter(line -> line.text().startsWith(prefix))
                .map(line -> line.text().substring(prefix.length()))
                .toList();
    }

    private static void awaitLastEvent(int id, String end) {
        await("node " + id + " has logged \"" + end + "\"", () -> {
            List<String> events = eventsOf(id);
            return events.get(events.size() - 1).endsWith(end);
        });
    }

    @Test
    void healthyStartRestartAndStopLogAFewLinesAndNoProblem() {
        try (LoopbackNodes nodes = new LoopbackNodes(3)) {
            IntFunction<NodeBuilder> builders =
                    id -> nodes.builder(id, 3).sharedSecret(new byte[128]).dataDirectory(data.resolve("node" + id));
            nodes.start(builders, 1, 2, 3);
            awaitLastEvent(1, "joined. The ring now has the nodes [1, 2, 3]");
            nodes.stop(3);
            awaitLastEvent(1, ": node 3 has left. The ring now has the nodes [1, 2]");
            await(
                    "the links to node 3 are down",
                    () -> nodes.node(1).status().links().stream()
                            .noneMatch(link -> link.hostId() == 3 && link.connected()));
            nodes.start(builders, 3);
            awaitLastEvent(1, ": node 3 has joined. The ring now has the nodes [1, 2, 3]");
            nodes.stop(1, 2);
            await("node 3 has no quorum", () -> !nodes.node(3).quorum().state().quorate());
            nodes.stop(3);

            assertEquals(
                    " is starting at " + nodes.address(1) + ":5405", eventsOf(1).get(0));
        }
        List<Line> info = RecordedLog.lines(Level.INFO);
        assertTrue(info.size() <= 4 * MAX_INFO_LINES_PER_START, info.toString());
        assertEquals(4, count(info, "is available"), info.toString());
        assertEquals(4, count(info, "is stopping"), info.toString());
        // The last node cannot know that it will stop too.
        assertEquals(
                List.of(),
                RecordedLog.lines(Level.WARN, Level.ERROR).stream()
                        .filter(line -> !line.text().contains("has no majority"))
                        .toList());
        assertTrue(isLogged(Level.DEBUG, "carousel.TOTEM", "A new membership"));
        assertTrue(isLogged(Level.DEBUG, "carousel.KNET", "host: 3 has no active links"));
        assertEquals(
                List.of(),
                RecordedLog.lines(Level.values()).stream()
                        .map(Line::logger)
                        .filter(name -> !name.startsWith("carousel.") && !name.startsWith("io.netty."))
                        .distinct()
                        .toList());
    }

    @Test
    void crashOfAMemberIsAWarning() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            cluster.kill(3);

            assertTrue(isLogged(Level.WARN, "carousel.TOTEM", "Failed to receive the leave message. failed: 3"));
        }
    }

    @Test
    void failureOfARedundantLinkIsAWarning() throws IOException {
        NetworkFaults faults = new NetworkFaults();
        try (LoopbackNetwork network = LoopbackNetwork.reserve(2, 2);
                ClusterNode first = startWithTwoLinks(1, network, faults);
                ClusterNode second = startWithTwoLinks(2, network, faults)) {
            await(
                    "all links are up",
                    () -> Stream.of(first, second)
                            .flatMap(node -> node.status().links().stream().filter(link -> link.hostId() != node.id()))
                            .allMatch(LinkStatus::connected));
            first.awaitAvailable(Carousel.DEFAULT_TIMEOUT);
            faults.cutLink(2, 0);

            await("the link is reported", () -> isLogged(Level.WARN, "carousel.KNET", "link: 0 is failing"));
        }
    }

    private ClusterNode startWithTwoLinks(int id, LoopbackNetwork network, NetworkFaults faults) {
        NodeBuilder builder = Carousel.cluster("test");
        for (int member = 1; member <= 2; member++) {
            builder.member(
                    member,
                    network.address(member, 0).getHostAddress(),
                    network.address(member, 1).getHostAddress());
        }
        return builder.localAddress(network.address(id, 0).getHostAddress())
                .dataDirectory(data.resolve("node" + id))
                .faults(new FaultInjector(network, faults))
                .awaitMajority(false)
                .start();
    }

    private static long count(List<Line> lines, String text) {
        return lines.stream().filter(line -> line.text().contains(text)).count();
    }

    @Test
    void warningsAndErrorsKeepTheirLevelAndCause() {
        IOException cause = new IOException("full");

        SubsystemLog.of("MAIN").warn("Cannot write {}", "a file", cause);
        SubsystemLog.ofRoutine("MAIN").error(Priority.CRIT, "No text is replaced in {}");

        assertEquals(
                List.of(
                        new Line(Level.WARN, "carousel.MAIN", "Cannot write a file", cause),
                        new Line(Level.ERROR, "carousel.MAIN", "No text is replaced in {}", null)),
                RecordedLog.lines(Level.WARN, Level.ERROR));
    }

    /** Stands for a class of a distribution's bundle. */
    public static final class BundleClass implements Supplier<String> {
        @Override
        public String get() {
            return SubsystemLog.of("TOTEM").getName();
        }
    }

    private static final class BundleLoader extends ClassLoader {
        Class<?> copy(Class<?> type) throws IOException {
            try (InputStream in = getResourceAsStream(type.getName().replace('.', '/') + ".class")) {
                byte[] code = Objects.requireNonNull(in).readAllBytes();
                return defineClass(type.getName(), code, 0, code.length);
            }
        }
    }

    @Test
    void distributionInTheSameJvmKeepsCorosyncsNames() throws Exception {
        Supplier<?> inBundle = (Supplier<?>)
                new BundleLoader().copy(BundleClass.class).getConstructor().newInstance();

        assertEquals("TOTEM", inBundle.get());
        assertEquals("carousel.TOTEM", new BundleClass().get());
    }
}
