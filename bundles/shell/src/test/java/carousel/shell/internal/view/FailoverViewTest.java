package carousel.shell.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
        FailoverTimes times = new FailoverTimes(Guarantee.LEASE, 1000, 2700, 2700, 0, 0);
        return new FailoverView(
                new FailoverStatus(
                        mode, evictionMillis, List.of(), List.of(), List.of(), Map.of(), 0, List.of(), times),
                KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys));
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
