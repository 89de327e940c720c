package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.KnetSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The search for the path MTU (knet-wire 5). */
class PathMtuTest {
    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final List<TestNode> nodes = new ArrayList<>();

    private void pair(int manualMtuBytes, @Nullable CryptoSettings crypto) {
        network.isRecording = true;
        for (int id = 1; id <= 2; id++) {
            List<CryptoProvider> cryptos = crypto == null ? List.of() : List.of(new TestCrypto("nss"));
            TestNode node = new TestNode(
                    clock,
                    KnetSettings.defaults(id)
                            .withPathMtu(30_000, manualMtuBytes)
                            .withCrypto(crypto),
                    new ProviderSet(List.of(network.provider("udp")), List.of(), cryptos));
            node.peer(3 - id, 1);
            nodes.add(node);
        }
    }

    /** Returns the on-wire sizes of node 1's unencrypted probes. */
    private List<Integer> probes() {
        List<Integer> sizes = new ArrayList<>();
        for (VirtualNetwork.Sent sent : network.sent) {
            ByteBuffer packet = ByteBuffer.wrap(sent.bytes());
            if (Header.node(packet, 0) == 1 && Header.type(packet, 0) == Header.TYPE_PMTUD) {
                assertEquals(sent.bytes().length + 28, MtuProbe.onWireBytes(packet, 0));
                sizes.add(MtuProbe.onWireBytes(packet, 0));
            }
        }
        return sizes;
    }

    @Test
    void searchesABlackHolePathAsLibknetDoes() {
        VectorFile file = VectorFile.read("pmtud-blackhole");
        List<Integer> recorded = file.datagrams().stream()
                .filter(datagram -> datagram.get("dir").asText().equals("A>B")
                        && datagram.get("decoded").get("type").asText().equals("PMTUD"))
                .map(datagram -> datagram.get("decoded").get("size").asInt())
                .toList();
        network.pathMtuBytes = 1228;
        pair(0, null);
        clock.runMillis(5000);
        assertEquals(482, nodes.get(0).handle.dataMtuBytes());
        clock.runMillis(10_000);
        List<Integer> probed = new ArrayList<>(recorded);
        // libknet uses the full timeout for every size; Carousel uses it once, for the smallest size that fails
        probed.add(1229);
        assertEquals(probed, probes());
        assertEquals(file.dataMtu("A"), nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void continuesImmediatelyAfterAnErrorWithoutASize() {
        network.isMtuReported = false;
        pair(0, null);
        clock.runMillis(3000);
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void searchesABlackHolePathQuicklyWithEncryption() {
        network.pathMtuBytes = 1228;
        pair(0, TestCrypto.settings("nss", 1));
        clock.runMillis(3000);
        assertEquals(421, nodes.get(0).handle.dataMtuBytes());
        clock.runMillis(30_000);
        assertEquals(1125, nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void waitsTheFullTimeoutForASlowPeer() {
        pair(0, null);
        clock.runMillis(3000);
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
        // so slow that nearly every probe exceeds the short timeout
        network.delayNanos = 300_000_000L;
        nodes.get(0).handle.setPathMtu(30_000, 0);
        clock.runMillis(25_000);
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
        assertEquals(List.of("2 up"), nodes.get(0).reachability);
    }

    @Test
    void usesTheMtuThatARouterReports() {
        network.pathMtuBytes = 1300;
        network.isPathMtuReported = true;
        pair(0, null);
        clock.runMillis(3000);
        assertEquals(1246, nodes.get(0).handle.dataMtuBytes());
        assertEquals(List.of(1500, 1300), probes());
    }

    @Test
    void resumesDiscoveryAfterAManualMtuIsRemoved() {
        pair(0, null);
        clock.runMillis(3000);
        nodes.get(0).handle.setPathMtu(30_000, 1000);
        assertEquals(946, nodes.get(0).handle.dataMtuBytes());
        nodes.get(0).handle.setPathMtu(60_000, 0);
        assertEquals(482, nodes.get(0).handle.dataMtuBytes());
        clock.runMillis(1000);
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void usesTheSafeMinimumAfterADataPacketWasTooLong() {
        network.interfaceMtuBytes = 9000;
        pair(0, null);
        clock.runMillis(3000);
        assertEquals(8946, nodes.get(0).handle.dataMtuBytes());
        network.interfaceMtuBytes = 1500;
        byte[] message = Payloads.text(1, 9000);
        nodes.get(0).broadcast(message);
        assertEquals(482, nodes.get(0).handle.dataMtuBytes());
        nodes.get(0).broadcast(message);
        clock.runMillis(1);
        assertEquals(1, nodes.get(1).received.size());
        clock.runMillis(500);
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void ignoresADuplicateErrorReport() {
        network.tooLongReports = 2;
        pair(0, null);
        clock.runMillis(20_000);
        assertEquals(List.of(1500), probes());
        assertEquals(1446, nodes.get(0).handle.dataMtuBytes());
    }

    @Test
    void keepsTheManualMtuAfterADataPacketWasTooLong() {
        network.interfaceMtuBytes = 1300;
        pair(1400, null);
        clock.runMillis(3000);
        nodes.get(0).broadcast(Payloads.text(1, 1346));
        clock.runMillis(1000);
        assertEquals(1346, nodes.get(0).handle.dataMtuBytes());
        assertTrue(nodes.get(1).received.isEmpty());
    }

    @Test
    void changedPathIsNoticedAtTheInterval() {
        network.interfaceMtuBytes = 9000;
        pair(0, null);
        clock.runMillis(3000);
        network.interfaceMtuBytes = 4000;
        clock.runMillis(20_000);
        assertEquals(8946, nodes.get(0).handle.dataMtuBytes());
        clock.runMillis(12_000);
        assertEquals(3946, nodes.get(0).handle.dataMtuBytes());
        assertTrue(nodes.get(0).status(2, 0).connected());
    }

    @Test
    void manualMtuIsUsedWithoutProbes() {
        pair(1400, null);
        clock.runMillis(5000);
        assertEquals(1346, nodes.get(0).handle.dataMtuBytes());
        assertTrue(probes().isEmpty());
    }

    @Test
    void pathBelowTheSafeMinimumCarriesNoData() {
        network.pathMtuBytes = 400;
        pair(0, null);
        clock.runMillis(120_000);
        assertTrue(nodes.get(0).status(2, 0).connected());
        assertFalse(nodes.get(0).status(2, 0).active());
        assertEquals(List.of("2 up", "2 down"), nodes.get(0).reachability);
    }
}
