package carousel.knet.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests closed-port reports that arrive after the last link has gone down. */
class ProcessExitDetectorTest {
    private final ProcessExitDetector detector = new ProcessExitDetector();

    /** Runs ten heartbeats, each after a closed-port report, and returns those that detect an exit. */
    private List<Integer> detections() {
        return IntStream.rangeClosed(1, 10)
                .filter(heartbeat -> {
                    detector.portClosedLate(0);
                    return detector.countHeartbeat();
                })
                .boxed()
                .toList();
    }

    @Test
    void detectsExitOnceIfThePortClosesJustAfterTheLinkFails() {
        detector.linkWentDown(0);
        detector.reachabilityChanged(false);
        detector.countHeartbeat();
        assertEquals(List.of(3), detections());
    }

    @Test
    void ignoresAPortThatClosesMuchLater() {
        detector.linkWentDown(0);
        detector.reachabilityChanged(false);
        IntStream.range(0, 3).forEach(heartbeat -> detector.countHeartbeat());
        assertEquals(List.of(), detections());
    }

    @Test
    void ignoresAClosedPortIfPacketsFollow() {
        detector.linkWentDown(0);
        detector.reachabilityChanged(false);
        detector.packetReceived();
        assertEquals(List.of(), detections());
    }
}
