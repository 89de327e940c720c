package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.knet.ConnectivityView;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import java.util.List;
import org.junit.jupiter.api.Test;

class SamplerTest {
    private static ConsoleReport.Link link(int number, long micros) {
        return new ConsoleReport.Link(2, number, "udp", "", "up", true, micros, 0, 1397);
    }

    @Test
    void prefersARecentRoundTripToTheRunningMean() {
        PeerReport peer = new PeerReport(
                2,
                PeerKind.CAROUSEL,
                Route.DIRECT,
                0,
                0,
                false,
                List.of(
                        new PathReport(0, PathState.UP, 0, 80, 1397, false),
                        new PathReport(1, PathState.UP, 0, 0, 1397, false)));
        ConnectivityView view =
                new ConnectivityView(1, List.of(new carousel.api.knet.NodeReport(1, 0, 0, 0, 0, 0, 0, List.of(peer))));
        assertEquals(
                List.of(link(0, 80), link(1, 50_000)),
                Sampler.withRecentRoundTrips(List.of(link(0, 50_000), link(1, 50_000)), view));
    }
}
