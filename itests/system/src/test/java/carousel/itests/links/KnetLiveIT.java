package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.knet.internal.wire.Closing;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import carousel.knet.internal.wire.Report;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests message sizes, MTUs, sequence numbers and statistics between Carousel and a real libknet, without encryption.
 */
@Essential
@Tag("long")
class KnetLiveIT extends KnetPairFixture {
    /** Data MTU over the loopback device: what fits into 65535 bytes (knet-wire 5.2). */
    static final int LOOPBACK_DATA_MTU = 65_481;

    private static final int LOOPBACK_DATA_MTU_IPV6 = 65_461;

    private KnetPair pair;

    private void start(boolean ipv6) throws Exception {
        pair = pair();
        pair.ipv6 = ipv6;
        pair.start().awaitUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfEverySizeArriveBothWays(boolean ipv6) throws Exception {
        start(ipv6);
        int mtu = ipv6 ? LOOPBACK_DATA_MTU_IPV6 : LOOPBACK_DATA_MTU;
        pair.awaitDataMtu(mtu);
        for (int bytes : List.of(1, 2, 5, 100, 1400, mtu - 1, mtu, mtu + 1, 65_535, 65_536)) {
            pair.checkOursToLibknet(KnetMessages.noise(0, 3, bytes, bytes));
            pair.checkLibknetToOurs(KnetMessages.noise(0, 3, bytes, bytes));
        }
        pair.checkOursToLibknet(KnetMessages.noise(KnetPair.LIBKNET, 200, 1, 65_536));
        pair.checkLibknetToOurs(KnetMessages.noise(KnetPair.OURS, 100, 1, 65_536));
    }

    @Test
    void sequenceNumbersWrapWithoutLossBothWays() throws Exception {
        start(false);
        int total = 70_000;
        int batch = 3500;
        for (int first = 0; first < total; first += batch) {
            pair.checkOursToLibknet(KnetMessages.noise(0, batch, 5, 40).from(first));
            pair.checkLibknetToOurs(KnetMessages.noise(0, batch, 5, 40).from(first));
        }
    }

    /** A daemon can receive these packets just after it has replaced a Carousel node (knet-connectivity 1). */
    @Test
    void libknetAnswersProbesAndSilentlyIgnoresCarouselsOwnPacketTypes() throws Exception {
        start(false);
        pair.awaitDataMtu(LOOPBACK_DATA_MTU);
        pair.libknet.log();
        pair.ours.change(knet -> {
            knet.connectivity().configure(new ConnectivitySettings(true, 3000, 0, 0));
            knet.connectivity().probeAll();
        });
        ByteBuffer relay = ByteBuffer.allocate(Relay.HEADER_BYTES + Ping.LENGTH);
        Relay.put(relay, 0, KnetPair.OURS, KnetPair.LIBKNET);
        Ping.put(relay, Relay.HEADER_BYTES, 3, 0, 0, 0, true);
        ByteBuffer report = ByteBuffer.allocate(Report.MAX_BYTES);
        Report.begin(report, KnetPair.OURS, new Report.Sender(0, 0, 0, 0, 0, 0, 0, ByteBuffer.allocate(8)));
        ByteBuffer closing = ByteBuffer.allocate(Closing.LENGTH);
        Closing.put(closing, 0, KnetPair.OURS, 0);
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.bind(new InetSocketAddress(pair.address(KnetPair.OURS, 0).getAddress(), 0));
            for (ByteBuffer packet : List.of(relay, report.flip(), closing)) {
                channel.send(packet, pair.address(KnetPair.LIBKNET, 0));
            }
        }

        long pongs = pongCount();
        Await.until("libknet answers the marked pings", () -> pongCount() >= pongs + 3);
        pair.checkOursToLibknet(KnetMessages.noise(0, 3, 100, 100));
        assertEquals(List.of(), pair.libknet.log());
        pair.ours.change(knet -> {
            PeerReport peer =
                    knet.connectivity().view().reports().get(0).peers().get(0);
            assertEquals(PeerKind.COROSYNC, peer.kind());
            assertEquals(LOOPBACK_DATA_MTU, knet.dataMtuBytes());
        });
    }

    private long pongCount() {
        return pair.ours.status(KnetPair.LIBKNET, 0).statistics().pong().rxPackets();
    }
}
