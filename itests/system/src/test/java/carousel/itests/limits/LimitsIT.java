package carousel.itests.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Gives each limit of the manual an input beyond it, and expects a refusal and nodes that keep serving. */
class LimitsIT {
    /** The limits that two running nodes cannot reach reliably, or only with a further kind of node, and their tests. */
    private static final Map<String, String> UNIT_TESTS = Map.ofEntries(
            Map.entry("File for `carousel cluster apply`", "EditsTest"),
            Map.entry("Valid join tokens of a node", "NodeStoreTest"),
            Map.entry("Maintenance modes", "MaintenanceModesLimitTest"),
            Map.entry("Concurrent commands of `carousel on`, per node", "RemoteCommandsTest"),
            Map.entry("Queued notifications, per receiver", "DeliveryQueueTest"),
            Map.entry("Backlog of all Java listeners", "CpgJoinTest"),
            Map.entry("Partly received large messages", "CpgJoinTest"),
            Map.entry("Large messages that C clients are sending", "LongMessageBudgetTest"),
            Map.entry("Unread events of all C clients", "ClientEventsTest"),
            Map.entry("Connections of C clients", "ConnectionLimitTest"),
            Map.entry("cmap events on their way to C clients", "CmapLimitsTest"),
            Map.entry("Lock requests of all members", "DistributedLockTest"),
            Map.entry("Backlog of one map listener or responder", "MapWatchTest and GroupRequestsTest"),
            Map.entry("cmap keys of a satellite", "SatelliteRightsTest"),
            Map.entry("cmap requests and trackers of a satellite", "SatelliteRightsTest"),
            Map.entry("Messages that a parent queues", "FanOutTest"));

    @TempDir
    static Path directory;

    private static LimitedRing ring;

    @BeforeAll
    static void start() throws Exception {
        ring = new LimitedRing(directory);
        ring.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        ring.close();
    }

    static Stream<Limit> limits() {
        return Stream.of(ConfigurationLimits.ALL, ServiceLimits.ALL).flatMap(List::stream);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("limits")
    void refusesAnInputBeyondTheLimitAndKeepsServing(Limit limit) throws Exception {
        String result =
                assertTimeoutPreemptively(Await.TIMEOUT, () -> limit.input().exceed(ring), limit.name());

        assertTrue(
                Pattern.compile(limit.refusal()).matcher(result).find(),
                () -> limit + ": expected \"" + limit.refusal() + "\" in: " + result);
        ring.assertServes();
    }

    @Test
    void everyLimitOfTheManualHasATest() throws IOException {
        List<String> documented =
                Files.readAllLines(Path.of(System.getProperty("docs.dir"), "reference/limits.md")).stream()
                        .filter(line ->
                                line.startsWith("| ") && !line.startsWith("| What ") && !line.startsWith("| **"))
                        .map(line -> line.split("\\|", -1)[1].strip())
                        .sorted()
                        .toList();

        assertEquals(
                documented,
                Stream.concat(limits().map(Limit::name), UNIT_TESTS.keySet().stream())
                        .sorted()
                        .toList());
    }
}
