package carousel.knet.internal.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.PathState;
import carousel.api.knet.Route;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.TestCrypto;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Traffic moves to another link or a relay, and back (knet-connectivity 5 to 7, 9). */
class RoutingTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void relaysBetweenAPairUntilItsLinkRecovers(boolean isEncrypted) {
        Mesh mesh = Mesh.started(5, 1, s -> s.withCrypto(isEncrypted ? TestCrypto.settings("nss", 1) : null));
        mesh.drop = packet -> packet.isBetween(1, 5);
        assertFalse(mesh.delivers(1, 5, 100));
        mesh.runStalled(600);
        assertTrue(mesh.delivers(1, 5, 65_536));
        assertTrue(mesh.delivers(5, 1, 100));

        mesh.run(60_000);
        assertFalse(mesh.node(1).link(5, 0).connected());
        assertEquals(Route.RELAYED, mesh.node(3).report(1, 5).route());
        assertEquals(0, mesh.node(1).unansweredMillis(5));
        assertTrue(mesh.delivers(1, 5, 2000));

        mesh.drop = packet -> false;
        for (int i = 0; i < 60; i++) {
            assertTrue(mesh.delivers(1, 5, 2000));
            mesh.run(50);
        }
        assertEquals(Route.DIRECT, mesh.node(1).connectivity.route(5));
        assertEquals(Route.DIRECT, mesh.node(5).connectivity.route(1));
        assertEquals(List.of(), mesh.node(1).events);
    }

    @Test
    void relaysAroundAOneWayPathWithoutAHintFromTheRing() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.drop = packet -> packet.from() == 1 && packet.to() == 3;
        mesh.run(2000);
        assertTrue(mesh.delivers(1, 3, 100));
        assertTrue(mesh.delivers(3, 1, 100));
        mesh.run(10_000);
        assertEquals(
                PathState.RECEIVE_ONLY, mesh.node(2).report(1, 3).links().get(0).state());
        assertEquals(PathState.SILENT, mesh.node(2).report(3, 1).links().get(0).state());
    }

    @Test
    void findsTheOnlyBridgeBetweenTwoHalvesWithinASecond() {
        Mesh mesh = Mesh.started(21, 1);
        mesh.drop = packet -> !packet.touches(11) && (packet.from() < 11) != (packet.to() < 11);
        mesh.runStalled(1000);
        for (int left = 1; left < 11; left++) {
            for (int right = 12; right <= 21; right++) {
                assertEquals(11, mesh.node(left).report(left, right).relayNodeId());
                assertEquals(11, mesh.node(right).report(right, left).relayNodeId());
            }
        }
        assertTrue(mesh.delivers(1, 21, 3000));
    }

    @Test
    void relaysBetweenNodesThatHaveNeverReachedEachOther() {
        Mesh mesh = new Mesh(3, 1);
        mesh.drop = packet -> packet.isBetween(1, 3);
        for (int id = 1; id <= 3; id++) {
            mesh.start(KnetSettings.defaults(id), Mesh.ENABLED);
        }
        mesh.run(2000);
        assertTrue(mesh.delivers(1, 3, 100));
        assertTrue(mesh.node(1).connectivity.isCapable(3));
    }

    @Test
    void reportsEachChangeOfReachabilityThroughARelay() {
        Mesh mesh = Mesh.started(3, 1);
        for (int round = 1; round <= 3; round++) {
            mesh.drop = packet -> packet.touches(1);
            mesh.runStalled(25_000);
            assertEquals(round, Collections.frequency(mesh.node(1).events, "3 unreachable"));
            mesh.drop = packet -> packet.isBetween(1, 3);
            mesh.runStalled(3000);
            assertTrue(mesh.delivers(1, 3, 100));
        }
    }

    @Test
    void needsNoRelayWhenAllLinksOfANodeRecover() {
        Mesh mesh = Mesh.started(5, 1);
        mesh.drop = packet -> packet.touches(1);
        mesh.run(20_000);
        mesh.drop = packet -> false;
        for (int i = 0; i < 300; i++) {
            mesh.run(10);
            for (int peer = 2; peer <= 5; peer++) {
                assertNotEquals(Route.RELAYED, mesh.node(1).connectivity.route(peer));
                assertNotEquals(Route.RELAYED, mesh.node(peer).connectivity.route(1));
            }
        }
        assertTrue(mesh.delivers(1, 5, 100));
    }

    @Test
    void replacesARelayThatFails() {
        Mesh mesh = Mesh.started(5, 1);
        mesh.drop = packet -> packet.isBetween(1, 5);
        mesh.runStalled(5000);
        int relay = mesh.node(1).report(1, 5).relayNodeId();
        mesh.drop = packet -> packet.isBetween(1, 5) || packet.touches(relay);
        mesh.runStalled(1000);
        assertTrue(mesh.delivers(1, 5, 100));
        assertTrue(mesh.delivers(5, 1, 100));
    }

    @Test
    void acceptsTheSequenceNumbersOfARelayedPeerThatHasRestarted() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.drop = packet -> packet.isBetween(1, 3);
        mesh.runStalled(3000);
        for (int i = 0; i < 10; i++) {
            assertTrue(mesh.delivers(3, 1, 100));
        }
        mesh.run(1500);
        mesh.node(3).knet.close();
        mesh.start(KnetSettings.defaults(3), Mesh.ENABLED);
        mesh.run(10);
        assertTrue(mesh.delivers(3, 2, 100));
        mesh.run(2000);
        assertTrue(mesh.delivers(3, 1, 100));
    }

    @Test
    void detectsARestartWhoseFirstPingsAreLost() {
        Mesh mesh = Mesh.started(3, 1);
        for (int i = 0; i < 10; i++) {
            assertTrue(mesh.delivers(3, 1, 100));
        }
        mesh.run(1500);
        mesh.node(3).knet.close();
        mesh.drop = packet -> packet.isBetween(1, 3);
        mesh.start(KnetSettings.defaults(3), Mesh.ENABLED);
        mesh.run(10);
        assertTrue(mesh.delivers(3, 2, 100));
        mesh.drop = packet -> false;
        mesh.runStalled(1000);
        assertTrue(mesh.delivers(3, 1, 100));
    }

    @Test
    void doesNotRelayToANodeWhoseLinksAreDisabled() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.node(1).knet.setLinkEnabled(3, 0, false);
        mesh.runStalled(5000);
        assertFalse(mesh.delivers(1, 3, 100));
        assertFalse(mesh.delivers(3, 1, 100));
    }

    @Test
    void stopsRelayingWhenTheAdditionsAreDisabled() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.drop = packet -> packet.isBetween(1, 3);
        mesh.runStalled(5000);
        mesh.node(1).connectivity.configure(ConnectivitySettings.OFF);
        mesh.run(1);
        assertFalse(mesh.node(2).connectivity.isCapable(1));
        assertFalse(mesh.node(3).connectivity.isCapable(1));
        mesh.run(10_000);
        assertEquals(Route.NONE, mesh.node(1).connectivity.route(3));
        assertEquals(Route.NONE, mesh.node(3).connectivity.route(1));
    }

    @Test
    void switchesToTheSecondLinkBeforeTheFirstIsDown() {
        Mesh mesh = Mesh.started(3, 2);
        mesh.drop = packet -> packet.link() == 0;
        mesh.runStalled(500);
        assertTrue(mesh.node(1).link(2, 0).connected());
        assertTrue(mesh.delivers(1, 2, 100));

        mesh.drop = packet -> false;
        mesh.run(500);
        assertTrue(mesh.node(1).link(2, 1).active(), "a few responses are not enough to switch back");
        mesh.run(3000);
        assertTrue(mesh.node(1).link(2, 0).active());
    }

    @Test
    void pausedPeerChangesNoRoute() {
        Mesh mesh = Mesh.started(5, 2);
        mesh.node(5).pause(1000);
        for (int i = 0; i < 40; i++) {
            mesh.runStalled(100);
            assertTrue(mesh.node(1).link(5, 0).active());
            assertTrue(mesh.node(5).link(1, 0).active());
        }
    }

    @Test
    void lowersTheMtuWhenAPathBeginsToDropLargePackets() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.drop = packet -> packet.touches(3) && packet.bytes() > 1000;
        assertFalse(mesh.delivers(1, 3, 3000));
        mesh.runStalled(600);
        assertTrue(mesh.delivers(1, 3, 3000));
        mesh.run(10_000);
        assertEquals(1000 - 26, mesh.node(1).knet.dataMtuBytes());
        assertTrue(mesh.node(2).report(1, 3).links().get(0).dropsLargePackets());
        assertFalse(mesh.node(2).report(1, 2).links().get(0).dropsLargePackets());

        mesh.drop = packet -> false;
        mesh.run(35_000);
        assertEquals(1446, mesh.node(1).knet.dataMtuBytes());
        assertFalse(mesh.node(2).report(1, 3).links().get(0).dropsLargePackets());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1500})
    void relaysIfNoMtuLetsDataPass(int manualMtuBytes) {
        Mesh mesh = Mesh.started(3, 1, settings -> settings.withPathMtu(30_000, manualMtuBytes));
        mesh.drop = packet -> packet.isBetween(1, 3) && packet.bytes() > 300;
        mesh.runStalled(1250);
        assertTrue(mesh.delivers(1, 3, 3000));
        mesh.run(60_000);
        assertTrue(mesh.delivers(1, 3, 3000));
        mesh.drop = packet -> false;
        mesh.run(35_000);
        assertEquals(Route.DIRECT, mesh.node(1).connectivity.route(3));
    }

    @Test
    void peersLeaveADisabledLinkImmediately() {
        Mesh mesh = Mesh.started(2, 2);
        mesh.node(1).knet.setLinkEnabled(2, 0, false);
        mesh.run(1);
        assertTrue(mesh.node(2).link(1, 1).active());
        mesh.node(1).knet.setLinkEnabled(2, 0, true);
        mesh.run(5000);
        assertTrue(mesh.node(2).link(1, 0).active());
        mesh.node(1).knet.removeLink(2, 0);
        mesh.run(1);
        assertTrue(mesh.node(2).link(1, 1).active());
    }

    @Test
    void recoversImmediatelyFromATransportSwap() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.network.isClosedPortReported = true;
        Mesh.Node node = mesh.node(1);
        node.component.unbindTransport(node);
        mesh.runStalled(1500);
        assertTrue(node.unansweredMillis(2) >= 1400, "a node without a transport sees its peers as silent");
        node.component.bindTransport(node, Map.of());
        mesh.runStalled(250);
        assertTrue(mesh.delivers(1, 2, 100));
        assertTrue(mesh.delivers(2, 1, 100));
        assertEquals(List.of("1 unreachable"), mesh.node(2).events);

        node.knet.close();
        mesh.runStalled(1500);
        assertEquals(List.of("1 unreachable", "1 unreachable"), mesh.node(2).events);
    }

    /** Node 3 has Corosync's timing, which normally slows down the recovery of all links. */
    @Test
    void linksRecoverImmediatelyAfterAShortPlannedOutage() {
        Mesh mesh = Mesh.started(3, 1);
        mesh.node(3).connectivity.configure(ConnectivitySettings.OFF);
        mesh.run(1000);
        Mesh.Node node = mesh.node(1);
        node.component.unbindTransport(node);
        mesh.run(50);
        node.component.bindTransport(node, Map.of());
        mesh.run(5);
        for (int peer = 2; peer <= 3; peer++) {
            assertTrue(mesh.delivers(1, peer, 100));
            assertTrue(mesh.delivers(peer, 1, 100));
        }
    }

    @Test
    void distinguishesPlannedOutagesFromFaults() {
        Mesh mesh = Mesh.started(3, 2);
        Mesh.Node node = mesh.node(1);
        node.knet.setLinkEnabled(2, 0, false);
        mesh.drop = packet -> packet.touches(1);
        mesh.runStalled(5000);
        mesh.drop = packet -> false;
        mesh.runStalled(5000);
        assertEquals(Long.MAX_VALUE, node.connectivity.sincePlannedOutageNanos(2));

        node.component.unbindTransport(node);
        mesh.runStalled(20_000);
        assertEquals(0, node.connectivity.sincePlannedOutageNanos(3));
        assertEquals(0, mesh.node(3).connectivity.sincePlannedOutageNanos(1));
        assertEquals(Long.MAX_VALUE, mesh.node(3).connectivity.sincePlannedOutageNanos(2));
        node.component.bindTransport(node, Map.of());
        mesh.runStalled(3000);
        assertEquals(2500, node.connectivity.sincePlannedOutageNanos(3) / 1e6, 500);
        assertEquals(2500, mesh.node(3).connectivity.sincePlannedOutageNanos(1) / 1e6, 500);
    }

    @Test
    void forwardsOnlyPacketsThatComeFromTheirOrigin() {
        Mesh mesh = Mesh.started(4, 1);
        ByteBuffer packet = ByteBuffer.allocate(Relay.HEADER_BYTES + Ping.LENGTH);
        Relay.put(packet, 0, 1, 3);
        Ping.put(packet, Relay.HEADER_BYTES, 4, 0, 0, 0, true);
        mesh.network.inject(VirtualNetwork.address(1, 0, false), VirtualNetwork.address(2, 0, false), packet.array());
        mesh.run(1);
        assertEquals(1, mesh.node(2).knet.statistics().dropped(DropReason.NO_ROUTE));
    }
}
