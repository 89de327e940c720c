package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.Problem;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DetectionProblemsTest {
    private static Optional<Problem> problem(Guarantee guarantee, PeerKind kind, Integer... lacking) {
        PeerReport peer = new PeerReport(3, kind, Route.DIRECT, 0, 0, false, List.of());
        return DetectionProblems.missingLease(new Diagnosis(
                1,
                Map.of(1, "a", 2, "b", 3, "c"),
                List.of(1, 2, 3),
                new ConnectivityView(1, List.of(new NodeReport(1, 0, 0, 0, 0, 0, 0, List.of(peer)))),
                new FailoverStatus(
                        FailoverStatus.Mode.MIXED,
                        0,
                        List.of(lacking),
                        List.of(),
                        List.of(),
                        Map.of(),
                        0,
                        List.of(),
                        new FailoverTimes(guarantee, 3650, 0, 8030, 0, 8030))));
    }

    @Test
    void namesTheKeyAndTheNodesThatNeedIt() {
        String advice = problem(Guarantee.TIMEOUTS, PeerKind.CAROUSEL, 1, 3)
                .orElseThrow()
                .advice();

        assertTrue(advice.startsWith("Set totem.failure_detection to tolerant on a, c,"), advice);
    }

    @Test
    void isSilentIfTheKeyWouldBringNoLease() {
        assertEquals(Optional.empty(), problem(Guarantee.NONE, PeerKind.CAROUSEL, 3));
        assertEquals(Optional.empty(), problem(Guarantee.TIMEOUTS, PeerKind.COROSYNC, 1, 3));
        assertEquals(Optional.empty(), problem(Guarantee.TIMEOUTS, PeerKind.CAROUSEL));
    }
}
