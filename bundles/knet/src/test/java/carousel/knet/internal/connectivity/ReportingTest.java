package carousel.knet.internal.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.LinkStatistics;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.Route;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.TestCrypto;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reports that nodes exchange (knet-connectivity 1, 8). */
class ReportingTest {
    private static ByteBuffer note(int length, int value) {
        return ByteBuffer.allocate(length).put(0, (byte) value);
    }

    @Test
    void everyNodeKnowsTheWholeMatrixEvenIfItNeedsSeveralPackets() {
        Mesh mesh = Mesh.started(12, 3);
        List<NodeReport> reports = mesh.node(4).connectivity.view().reports();
        assertEquals(12, reports.size());
        assertEquals(4, reports.get(0).nodeId());
        for (NodeReport report : reports) {
            assertEquals(7, report.configVersion());
            assertEquals(42, report.configDigest());
            assertEquals(11, report.peers().size());
            report.peers().forEach(peer -> {
                assertEquals(PeerKind.CAROUSEL, peer.kind());
                assertEquals(Route.DIRECT, peer.route());
                assertEquals(3, peer.links().size());
                peer.links().forEach(link -> assertEquals(PathState.UP, link.state()));
                peer.links().forEach(link -> assertEquals(1446, link.dataMtuBytes()));
            });
        }
    }

    @Test
    void idleNodeAddsOneReportPerPeerEveryFiveSeconds() {
        Mesh mesh = Mesh.started(5, 1);
        mesh.network.isRecording = true;
        mesh.run(60_000);
        List<Integer> types = mesh.network.sent.stream()
                .filter(sent -> sent.from().equals(VirtualNetwork.address(1, 0, false)))
                .map(sent -> Header.type(ByteBuffer.wrap(sent.bytes()), 0))
                .toList();
        assertEquals(4 * 12, Collections.frequency(types, Header.TYPE_REPORT), 4);
        assertEquals(4 * 43, Collections.frequency(types, Header.TYPE_PING), 4);
        LinkStatistics statistics = mesh.node(1).link(2, 0).statistics();
        assertEquals(statistics.ping().txPackets() - 1, statistics.pong().rxPackets(), "only the first ping was lost");
    }

    @Test
    void sendsOnlyLibknetsPacketTypesToAndFromANodeWithoutTheAdditions() {
        Mesh mesh = new Mesh(4, 2);
        mesh.network.isRecording = true;
        for (int id = 1; id <= 4; id++) {
            mesh.start(KnetSettings.defaults(id), id == 4 ? ConnectivitySettings.OFF : Mesh.ENABLED);
        }
        mesh.run(12_000);
        mesh.drop = packet -> packet.isBetween(1, 4) || packet.isBetween(1, 2);
        mesh.node(3).knet.setLinkEnabled(4, 1, false);
        mesh.runStalled(10_000);
        assertEquals(Route.RELAYED, mesh.node(1).connectivity.route(2));
        assertEquals(Route.NONE, mesh.node(1).connectivity.route(4));
        assertEquals(
                PeerKind.CAROUSEL_WITHOUT_REPORTS, mesh.node(1).report(3, 4).kind());
        assertEquals(
                List.of(Header.TYPE_PING, Header.TYPE_PONG, Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY),
                mesh.network.sent.stream()
                        .filter(sent -> sent.to().getAddress().getAddress()[3] == 4
                                || sent.from().getAddress().getAddress()[3] == 4)
                        .map(sent -> Header.type(ByteBuffer.wrap(sent.bytes()), 0))
                        .distinct()
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -3_000_000_123L, 123_456_789_012_345_678L})
    void capabilityDoesNotChangeTheTimeInAPing(long nanoTime) {
        ByteBuffer ping = ByteBuffer.allocate(Ping.LENGTH);
        Ping.put(ping, 0, 1, 0, nanoTime, 0, true);
        assertEquals(PeerKind.COROSYNC, Ping.senderKind(ping, 0));
        Ping.putCarouselMark(ping, 0);
        assertEquals(PeerKind.CAROUSEL_WITHOUT_REPORTS, Ping.senderKind(ping, 0));
        Ping.putCapability(ping, 0);
        assertEquals(PeerKind.CAROUSEL, Ping.senderKind(ping, 0));
        long allEightBytes = Long.reverseBytes(ping.getLong(Ping.TIME_OFFSET));
        assertEquals(nanoTime, allEightBytes * 1_000_000_000L + Ping.nanos(ping, 0));
    }

    @Test
    void deliversNotesPromptlyAndDropsThoseOfAnEarlierProcess() {
        Mesh mesh = Mesh.started(3, 1);
        ByteBuffer note = note(Connectivity.MAX_NOTE_BYTES, 1);
        int notifications = mesh.node(2).notifications;
        mesh.node(1).connectivity.publish(note);
        mesh.run(310);
        assertEquals(note, mesh.node(2).connectivity.note(1));
        assertTrue(mesh.node(2).notifications > notifications);
        assertThrows(
                IllegalArgumentException.class, () -> mesh.node(1).connectivity.publish(note(129, 1)));

        mesh.node(2).connectivity.publish(note(1, 2));
        mesh.run(1000);
        mesh.node(1).knet.close();
        mesh.start(KnetSettings.defaults(1), Mesh.ENABLED);
        mesh.run(700);
        assertEquals(0, mesh.node(2).connectivity.note(1).remaining());
        assertEquals(note(1, 2), mesh.node(1).connectivity.note(2));
    }

    @Test
    void ignoresAReportThatANewerOneHasOvertaken() {
        Mesh mesh = Mesh.started(2, 1);
        mesh.delayMillis = packet -> packet.bytes() > Ping.LENGTH ? 2000 : 0;
        mesh.node(1).connectivity.publish(note(1, 1));
        mesh.run(700);
        mesh.delayMillis = packet -> 0;
        mesh.node(1).connectivity.publish(note(1, 2));
        mesh.run(2000);
        assertEquals(note(1, 2), mesh.node(2).connectivity.note(1));
    }

    @Test
    void acceptsReportsIfADisabledLinkHasTheSameAddress() {
        Mesh mesh = Mesh.started(2, 1);
        for (int id = 1; id <= 2; id++) {
            InetSocketAddress local =
                    new InetSocketAddress(VirtualNetwork.address(id, 0, false).getAddress(), 6000);
            InetSocketAddress remote = new InetSocketAddress(
                    VirtualNetwork.address(3 - id, 0, false).getAddress(), 6000);
            mesh.node(id).knet.addLink(3 - id, new LinkSettings(1, "udp", local, remote, 1, 750, 1500, 2048, 2));
        }
        mesh.run(1000);
        mesh.node(2).knet.setLinkEnabled(1, 0, false);
        mesh.node(1).connectivity.publish(note(1, 1));
        mesh.run(1000);
        assertEquals(note(1, 1), mesh.node(2).connectivity.note(1));
        assertEquals(0, mesh.node(2).knet.statistics().dropped(DropReason.MALFORMED));
    }

    @Test
    void expiresEntriesAboutARemovedNodeButNotThoseOfASilentPeer() {
        Mesh mesh = Mesh.started(4, 1);
        mesh.node(1).knet.removeHost(3);
        mesh.drop = packet -> packet.touches(4);
        mesh.run(45_000);
        Connectivity connectivity = mesh.node(2).connectivity;
        assertEquals(Long.MAX_VALUE, connectivity.reportAgeNanos(1, 3));
        assertEquals(Route.DIRECT, mesh.node(2).report(1, 2).route());
        assertEquals(Route.DIRECT, mesh.node(2).report(4, 3).route());
    }

    @Test
    void stopsReportingASilentPeerWhenTheRingNoLongerWaitsForIt() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.drop = packet -> packet.touches(3);
        mesh.runStalled(3750);
        mesh.run(2000);
        assertEquals(3750, mesh.node(2).connectivity.reportedUnansweredNanos(1, 3) / 1e6, 400);
        mesh.runStalled(500);
        assertTrue(mesh.node(2).connectivity.reportedUnansweredNanos(1, 3) > 5_750_000_000L);
    }

    @Test
    void reportsAPeerWithAnotherKey() {
        Mesh mesh = new Mesh(3, 1);
        for (int id = 1; id <= 3; id++) {
            mesh.start(KnetSettings.defaults(id).withCrypto(TestCrypto.settings("nss", id == 3 ? 2 : 1)), Mesh.ENABLED);
        }
        mesh.run(3000);
        assertTrue(mesh.node(1).report(2, 3).keyMismatch());
        assertTrue(mesh.node(3).report(3, 1).keyMismatch());
        assertFalse(mesh.node(1).report(2, 1).keyMismatch());
        mesh.node(3).knet.close();
        mesh.run(61_000);
        assertFalse(mesh.node(1).report(2, 3).keyMismatch());
    }

    @Test
    void survivesMutatedReportsAndRelayedPackets() {
        Mesh mesh = Mesh.started(4, 2);
        mesh.network.isRecording = true;
        mesh.drop = packet -> packet.isBetween(1, 4);
        mesh.runStalled(2000);
        assertTrue(mesh.delivers(1, 4, 2000));
        mesh.network.isRecording = false;
        List<VirtualNetwork.Sent> originals = mesh.network.sent.stream()
                .filter(sent -> sent.bytes()[1] == Header.TYPE_REPORT || sent.bytes()[1] == Header.TYPE_RELAY)
                .toList();
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            VirtualNetwork.Sent sent = originals.get(random.nextInt(originals.size()));
            int length = random.nextInt(4) == 0 ? 1 + random.nextInt(600) : sent.bytes().length;
            byte[] mutated = Arrays.copyOf(sent.bytes(), length);
            mutated[random.nextInt(length)] = (byte) random.nextInt(256);
            mesh.network.inject(sent.from(), sent.to(), mutated);
            mesh.run(i % 20 == 0 ? 1 : 0);
        }
        assertTrue(mesh.node(2).knet.statistics().dropped(DropReason.MALFORMED) > 0);
        for (NodeReport report : mesh.node(2).connectivity.view().reports()) {
            assertTrue(report.peers().size() <= 3);
        }
        mesh.drop = packet -> false;
        mesh.run(30_000);
        assertEquals(Route.DIRECT, mesh.node(2).report(1, 4).route());
    }
}
