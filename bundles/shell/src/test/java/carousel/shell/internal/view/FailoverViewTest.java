package carousel.shell.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverStatus.Mode;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The configuration has a token timeout of 1000 ms, and a consensus timeout of 1200 ms. */
class FailoverViewTest {
    private static final Map<String, String> TOLERANT = Map.of("totem.failure_detection", "tolerant");

    private static FailoverView view(Mode mode, long evictionMillis, Map<String, String> keys) {
        return view(mode, evictionMillis, keys, false);
    }

    private static FailoverView view(Mode mode, long evictionMillis, Map<String, String> keys, boolean hasPacemaker) {
        Guarantee guarantee = mode == Mode.FAST ? Guarantee.LEASE : Guarantee.TIMEOUTS;
        FailoverTimes times = new FailoverTimes(guarantee, 1000, 2700, 2700, 0, 0);
        return new FailoverView(
                new FailoverStatus(
                        mode, evictionMillis, List.of(), List.of(), List.of(), Map.of(), 0, List.of(), times),
                KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys),
                hasPacemaker);
    }

    @Test
    void advisesCorosyncOnlyIfPacemakerRunsOnARingWithALease() {
        FailoverView leased = view(Mode.FAST, 2200, TOLERANT, true);

        assertTrue(leased.advice().orElseThrow().contains("set \"failure_detection: corosync\""));
        assertEquals(Optional.empty(), leased.choice());
        assertEquals(Optional.empty(), view(Mode.FAST, 2200, TOLERANT).advice());
        assertEquals(Optional.empty(), view(Mode.COROSYNC, 2200, Map.of(), true).advice());
    }

    @Test
    void showsThatWritingCorosyncDiffersFromOmittingTheKey() {
        FailoverView written = view(Mode.COROSYNC, 2200, Map.of("totem.failure_detection", "corosync"));

        assertTrue(written.detection().orElseThrow().contains("turns off early retransmission"));
        assertFalse(
                view(Mode.COROSYNC, 2200, Map.of()).detection().orElseThrow().contains("turns off"));
        assertFalse(view(Mode.FAST, 2200, TOLERANT).detection().orElseThrow().contains("turns off"));
    }

    @Test
    void statesBothTimesAndTheLineThatChooses() {
        FailoverView view = view(Mode.FAST, 2200, TOLERANT);

        assertEquals(
                "as tolerant as Corosync; a failed node is removed in about 2700 ms; pauses of up to 2200 ms are tolerated",
                view.text());
        assertEquals(
                Optional.of("in the section totem, \"failure_detection: tolerant\" waits 2200 ms for a silent node, and"
                        + " \"failure_detection: adaptive\" 1000 ms"),
                view.choice());
    }

    @Test
    void claimsCorosyncsToleranceOnlyIfTheRingHasIt() {
        assertTrue(view(Mode.FAST, 1000, TOLERANT).text().startsWith("limited by a node with shorter times;"));
        assertTrue(view(Mode.FAST, 1000, Map.of("totem.failure_detection", "adaptive"))
                .text()
                .startsWith("fast;"));
    }

    @Test
    void offersNoChoiceIfTheRingMustUseCorosyncsTiming() {
        assertEquals(Optional.empty(), view(Mode.COROSYNC, 2200, Map.of()).choice());
    }
}
