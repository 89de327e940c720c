package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.sam.ApplicationStatus.State;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the entries that release 0.8.0 reads and writes. */
class HandoverFormatTest {
    private static final Map<String, String> RELEASED_SETTINGS = Map.of(
            "name",
            "app",
            "folder",
            "/srv",
            "restart_pause",
            "1",
            "restart_longest_pause",
            "2",
            "singleton",
            "no",
            "stop_timeout",
            "5000");
    private static final Map<String, String> SETTINGS =
            Map.of("name", "app", "working_dir", "/srv", "restart_delay", "1", "restart_max_delay", "2");

    private final Process process = new FakeProcess(12, line -> {});
    private final Process guard = new FakeProcess(11, line -> {});
    private final ByteBuffer data = ByteBuffer.wrap(new byte[] {9});
    private final ApplicationSnapshot snapshot =
            new ApplicationSnapshot(State.STOPPING, State.FAILED, 11, 3, data, process, guard, true, 4, 5, "crashed");
    private final Map<String, Object> released = Map.ofEntries(
            Map.entry("settings", RELEASED_SETTINGS),
            Map.entry("isConfigured", true),
            Map.entry("state", "STOPPING"),
            Map.entry("stateAfter", "FAILED"),
            Map.entry("shownId", 11L),
            Map.entry("number", 3),
            Map.entry("data", data),
            Map.entry("process", process),
            Map.entry("guard", guard),
            Map.entry("isWatched", true),
            Map.entry("failures", 4),
            Map.entry("restarts", 5L),
            Map.entry("lastFailure", "crashed"));

    @Test
    void writesReleasedEntries() {
        Map<String, Object> expected = new HashMap<>(released);
        expected.putAll(Map.of("settings", SETTINGS, "omitsDefaults", true, "hasExplicitStopTimeout", true));

        assertEquals(expected, HandoverFormat.encode(new Handover("app", SETTINGS, true, snapshot)));
    }

    @Test
    void keepsExplicitValuesThatEqualTheDefaults() {
        Handover handover = new Handover("app", Map.of("singleton", "no", "stop_timeout", "5000"), true, snapshot);

        assertEquals(handover, HandoverFormat.decode("app", HandoverFormat.encode(handover)));
    }

    @Test
    void readsReleasedEntries() {
        assertEquals(new Handover("app", SETTINGS, true, snapshot), HandoverFormat.decode("app", released));
    }

    @Test
    void usesInitialValuesForMissingEntries() {
        assertEquals(
                new Handover("app", Map.of(), false, ApplicationSnapshot.NONE), HandoverFormat.decode("app", Map.of()));
    }
}
