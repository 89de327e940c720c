package carousel.knet.internal.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.Connectivity;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.NodeReport;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.wire.Data;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Silence, loss, delay and pauses, as one node measures them (knet-connectivity 3, 4). */
class MeasurementTest {
    @ParameterizedTest
    @ValueSource(strings = {"poweroff", "deaf", "mute"})
    void bothSidesOfAFaultMeasureTheSameSilence(String fault) {
        Mesh mesh = Mesh.started(5, 1);
        mesh.drop =
                packet -> (packet.to() == 5 && !fault.equals("mute")) || (packet.from() == 5 && !fault.equals("deaf"));
        mesh.runStalled(4000);
        assertEquals(4000, (double) mesh.node(1).unansweredMillis(5), 100);
        assertEquals(4000, (double) mesh.node(5).unansweredMillis(1), 100);
        assertEquals(0, mesh.node(1).unansweredMillis(2));
        Connectivity connectivity = mesh.node(2).connectivity;
        assertEquals(3850, connectivity.reportedUnansweredNanos(1, 5) / 1e6, 150);
        assertTrue(connectivity.reportAgeNanos(1, 5) <= 200_000_000L);

        mesh.drop = packet -> false;
        mesh.runStalled(500);
        assertTrue(mesh.delivers(5, 1, 100));
        assertEquals(0, connectivity.reportedUnansweredNanos(1, 5));
        assertEquals(0, connectivity.lossPercent(5));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 600, 900})
    void silenceNeverExceedsThePauseOfAPeerEvenBesideADeadLink(int phaseMillis) {
        Mesh mesh = Mesh.started(3, 2);
        mesh.drop = packet -> packet.link() == 1;
        mesh.run(10_000 + phaseMillis);
        mesh.node(3).pause(2900);
        for (int millis = 100; millis <= 2900; millis += 100) {
            mesh.runStalled(100);
            assertTrue(mesh.node(1).unansweredMillis(3) <= millis);
        }
        mesh.run(10);
        assertEquals(0, mesh.node(1).unansweredMillis(3));
        assertTrue(mesh.delivers(1, 3, 100));
        assertTrue(mesh.delivers(3, 1, 100));
        assertEquals(List.of(), mesh.node(3).events);
        mesh.run(500);
        assertTrue(mesh.node(1).connectivity.roundTripNanos(3) < 1_000_000);
    }

    @Test
    void silenceRunsWhileNoPingCanBeSent() {
        Mesh mesh = Mesh.started(2, 1);
        mesh.node(1).component.unbindTransport(mesh.node(1));
        mesh.run(3000);
        assertTrue(mesh.node(1).unansweredMillis(2) >= 2800);
    }

    @Test
    void timeBeforeAPeerFirstAppearsIsNotSilence() {
        Mesh mesh = new Mesh(2, 1);
        mesh.start(KnetSettings.defaults(1), Mesh.ENABLED);
        mesh.run(10_000);
        mesh.drop = packet -> packet.to() == 2;
        mesh.start(KnetSettings.defaults(2), Mesh.ENABLED);
        mesh.runStalled(2000);
        assertTrue(mesh.node(1).connectivity.isCapable(2));
        assertEquals(2000, (double) mesh.node(1).unansweredMillis(2), 300);
    }

    @Test
    void excludesAndReportsItsOwnPause() {
        Mesh mesh = Mesh.started(3, 1);
        Connectivity connectivity = mesh.node(1).connectivity;
        assertEquals(Long.MAX_VALUE, connectivity.sinceOwnPauseNanos());
        mesh.drop = packet -> packet.touches(3);
        mesh.runStalled(500);
        mesh.node(1).pause(2000);
        mesh.run(2500);
        assertEquals(3000, connectivity.unansweredWallNanos(3) / 1e6, 100);
        assertEquals(900, (double) mesh.node(1).unansweredMillis(3), 100);
        assertEquals(500_000_000L, connectivity.sinceOwnPauseNanos());
        NodeReport report = mesh.node(2).connectivity.view().reports().get(1);
        assertEquals(1, report.pauseCount());
        assertEquals(1900, (double) report.lastPauseMillis(), 100);
    }

    /** The node runs for 5 ms between stalls, as on an overloaded host. */
    @ParameterizedTest
    @ValueSource(ints = {300, 700, 2500})
    void schedulingDelayOfEitherNodeIsNeitherLossNorNetworkDelay(int stallMillis) {
        Mesh mesh = Mesh.started(3, 1);
        mesh.delayMillis = packet -> 10;
        mesh.runStalled(2000);
        for (int stall = 0; stall < 20; stall++) {
            mesh.node(3).pause(stallMillis);
            mesh.runStalled(stallMillis);
            assertEquals(0, mesh.node(1).connectivity.lossPercent(3));
            mesh.run(5);
            assertEquals(0, mesh.node(3).connectivity.lossPercent(1));
            assertEquals(20, mesh.node(1).connectivity.roundTripNanos(3) / 1e6, 1);
            assertEquals(20, mesh.node(3).connectivity.roundTripNanos(1) / 1e6, 1);
        }
    }

    @Test
    void largeClusterProbesSilentPeersOftenAndOthersRarely() {
        Mesh mesh = Mesh.started(16, 1);
        mesh.drop = packet -> packet.touches(16);
        long toResponsive = pingsSent(mesh, 2);
        long toSilent = pingsSent(mesh, 16);
        for (int i = 0; i < 66; i++) {
            mesh.runStalled(50);
        }
        assertEquals(9, (double) (pingsSent(mesh, 2) - toResponsive), 2);
        assertEquals(33, (double) (pingsSent(mesh, 16) - toSilent), 3);
        assertEquals(3300, (double) mesh.node(16).unansweredMillis(1), 100);
        assertTrue(mesh.node(2).connectivity.reportedUnansweredNanos(1, 16) >= 3_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 150})
    void reportsASilenceAsSoonAsItJustifiesAnEviction(int phaseMillis) {
        Mesh mesh = Mesh.started(5, 1);
        mesh.run(phaseMillis);
        mesh.drop = packet -> packet.touches(5);
        mesh.runStalled(2000);
        while (mesh.node(1).unansweredMillis(5) < 3025) {
            mesh.node(1).connectivity.probeAll();
            mesh.run(5);
        }
        assertTrue(mesh.node(2).connectivity.reportedUnansweredNanos(1, 5) >= 3_000_000_000L);
    }

    private static long pingsSent(Mesh mesh, int peer) {
        return mesh.node(1).link(peer, 0).statistics().ping().txPackets();
    }

    @Test
    void lossyLinksStayUsableAndShowTheirLoss() {
        Mesh mesh = Mesh.started(5, 1);
        Random random = new Random(1);
        mesh.drop = packet -> packet.touches(5) && random.nextInt(100) < 30;
        mesh.run(10_000);
        int lossSum = 0;
        for (int second = 0; second < 300; second++) {
            mesh.runStalled(1000);
            lossSum += mesh.node(1).connectivity.lossPercent(5);
        }
        assertEquals(51, lossSum / 300.0, 5);
        for (int id = 1; id <= 5; id++) {
            assertEquals(List.of(), mesh.node(id).events);
        }
        assertEquals(0, mesh.node(1).connectivity.lossPercent(2));
    }

    @Test
    void showsTheRoundTripTimeOfASlowPeer() {
        Mesh mesh = Mesh.started(5, 1);
        Random random = new Random(1);
        mesh.delayMillis = packet -> packet.touches(5) ? 1500 + random.nextInt(1500) : 0;
        mesh.runStalled(40_000);
        assertEquals(4500, mesh.node(1).connectivity.roundTripNanos(5) / 1e6, 1500);
        assertEquals(40_000, (double) mesh.node(1).unansweredMillis(5), 100, "these pongs bring no link up");
        mesh.delayMillis = packet -> 0;
        mesh.runStalled(7000);
        assertTrue(mesh.node(1).connectivity.roundTripNanos(5) < 1_000_000);
        assertTrue(mesh.delivers(1, 5, 100));
    }

    @Test
    void linkThatCarriesDataGetsTwiceThePingTimeout() {
        Mesh mesh = Mesh.started(2, 1);
        mesh.drop = packet -> packet.from() == 1;
        ByteBuffer data = ByteBuffer.allocate(Data.HEADER_BYTES + 1);
        for (int tenths = 1; tenths <= 33; tenths++) {
            Data.put(data, 0, 2, tenths, 0, true, 1, 0, 0);
            mesh.network.inject(VirtualNetwork.address(2, 0, false), VirtualNetwork.address(1, 0, false), data.array());
            mesh.run(100);
            assertTrue(tenths > 21 || mesh.node(1).link(2, 0).connected(), "the ping timeout is 1.5 s");
        }
        assertFalse(mesh.node(1).link(2, 0).connected());
    }

    @Test
    void latePongsEndTheSilenceWhileTheLinkIsUp() {
        Mesh mesh = Mesh.started(3, 1);
        for (int delayMillis = 200; delayMillis <= 1200; delayMillis += 200) {
            int delay = delayMillis;
            mesh.delayMillis = packet -> packet.touches(3) ? delay : 0;
            mesh.runStalled(5000);
        }
        assertTrue(mesh.node(1).link(3, 0).connected());
        assertEquals(2400, (double) mesh.node(1).unansweredMillis(3), 200);
    }

    @Test
    void outagesFormASeriesUntilRegularPingsWouldHaveRestoredTheLink() {
        Mesh mesh = Mesh.started(3, 1);
        for (int outages = 1; outages <= 2; outages++) {
            mesh.drop = packet -> packet.touches(3);
            mesh.runStalled(4000);
            mesh.drop = packet -> false;
            mesh.runStalled(2000);
            assertEquals(outages * 6000, mesh.node(1).connectivity.earlierOutagesNanos(3) / 1e6, 200);
        }
        assertEquals(0, mesh.node(1).connectivity.earlierOutagesNanos(2));
        mesh.runStalled(1500);
        assertEquals(0, mesh.node(1).connectivity.earlierOutagesNanos(3));
    }

    @Test
    void pauseStartsNoSeriesOfOutages() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.node(3).pause(9000);
        mesh.runStalled(9500);
        assertEquals(0, mesh.node(1).connectivity.earlierOutagesNanos(3));
        assertEquals(0, mesh.node(3).connectivity.earlierOutagesNanos(1));
    }
}
