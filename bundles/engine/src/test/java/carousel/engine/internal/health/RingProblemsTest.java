package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges the ring of the nodes a, b and c on node a. */
class RingProblemsTest {
    private static final String PREFIX = "The ring has made no progress for 7 s. ";
    private static final String WAITING = "It waits for b to synchronise service 2.";
    private static final List<LinkStatus> ALL_UP = List.of(link(2, true), link(3, true));

    @ParameterizedTest
    @CsvSource({"1000, 5000", "5000, 5000", "12000, 12000"})
    void haltBeginsAfterTheTokenTimeoutButNotBeforeFiveSeconds(long tokenMillis, long toleratedMillis) {
        NodeStatus status = status(RingState.OPERATIONAL, ALL_UP);

        assertEquals(Optional.empty(), RingProblems.halt(status, toleratedMillis, tokenMillis, ""));
        Problem halt =
                RingProblems.halt(status, toleratedMillis + 1, tokenMillis, "").orElseThrow();
        assertEquals("ring_halted", halt.kind());
        assertEquals(Problem.Severity.CRITICAL, halt.severity());
    }

    @Test
    void memberWithoutAnyLinkIsTheFirstCause() {
        List<LinkStatus> links = List.of(link(2, false), link(2, true), link(3, false), link(3, false));

        assertEquals(PREFIX + "It waits for c, to which no link is up.", message(RingState.GATHER, links, WAITING));
    }

    @Test
    void ringThatFormsPrecedesTheSynchronisationAsACause() {
        assertEquals(
                PREFIX + "A new ring of a, b, c is in the state RECOVERY.",
                message(RingState.RECOVERY, ALL_UP, WAITING));
    }

    @Test
    void operationalRingWaitsForItsSynchronisationOrElseForAMessage() {
        assertEquals(PREFIX + WAITING, message(RingState.OPERATIONAL, ALL_UP, WAITING));
        assertEquals(
                PREFIX + "The token or a message does not reach all of a, b, c.",
                message(RingState.OPERATIONAL, ALL_UP, ""));
    }

    private static String message(RingState state, List<LinkStatus> links, String synchronisation) {
        return RingProblems.halt(status(state, links), 7999, 3000, synchronisation)
                .orElseThrow()
                .message();
    }

    private static NodeStatus status(RingState state, List<LinkStatus> links) {
        RingStatus ring = new RingStatus(state, new RingId(1, 8), List.of(1, 2, 3), 0, 0, 0, 0, 0, 0, 0);
        TreeMap<Integer, String> names = new TreeMap<>(Map.of(1, "a", 2, "b", 3, "c"));
        return new NodeStatus(
                "test", 1, "a", names, ring, false, new TreeMap<>(), links, KnetStatistics.NONE, 1397, "none", "none");
    }

    private static LinkStatus link(int nodeId, boolean isConnected) {
        TrafficStatistics none = TrafficStatistics.NONE;
        LinkStatistics counters = new LinkStatistics(none, none, none, none, 0, 0, 0, 0, 0, 0, List.of(), List.of());
        return new LinkStatus(nodeId, "", 0, "udp", "", "", true, isConnected, false, false, 1, 0, 0, 0, 0, counters);
    }
}
