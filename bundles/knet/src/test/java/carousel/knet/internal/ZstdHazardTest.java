package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.compression.CompressionProvider;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualLoop;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.data.FragmentWriter;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * zstd crashes a libknet that is not configured for it, so it is sent only to peers that are known to be safe
 * (knet-wire 10.2).
 */
class ZstdHazardTest {
    private static final byte[] MESSAGE = Payloads.text(1, 2000);

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);

    /** Sends pings without Carousel's mark, as libknet does. */
    private final class Libknet implements TransportListener {
        private final int id;
        private final TransportLink link;
        private final List<Integer> models = new ArrayList<>();
        private boolean answers = true;

        Libknet(int id) throws IOException {
            this.id = id;
            TransportEndpoint endpoint = network.provider("udp")
                    .open(new VirtualLoop(clock), TestNode.address(id, 0), TransportSettings.DEFAULT, this);
            link = endpoint.connect(TestNode.address(1, 0));
        }

        void ping() {
            byte[] packet = new byte[Ping.LENGTH];
            ByteBuffer ping = ByteBuffer.wrap(packet);
            Ping.put(ping, 0, id, 0, clock.nanoTime(), 0, true);
            link.send(ByteBuffer.wrap(packet), packet.length);
        }

        void send(int sequence, int model) {
            CompressionProvider provider = model == Compression.ZSTD ? new TestZstd() : new TestZlib();
            ByteBuffer stream = ByteBuffer.allocate(MESSAGE.length);
            provider.newCompressor(3).compress(ByteBuffer.wrap(MESSAGE), stream);
            FragmentWriter writer = new FragmentWriter(id, TestCrypto.emptySlots());
            writer.write(stream.flip(), sequence, model, true, 0, 1446);
            link.send(writer.packets(), writer.packetSizeBytes());
        }

        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {
            if (Header.type(packet, packet.position()) == Header.TYPE_PING && answers) {
                Header.convertToResponse(packet, packet.position(), Header.TYPE_PONG, id);
                link.send(packet, packet.remaining());
            } else if (Header.type(packet, packet.position()) == Header.TYPE_DATA
                    && Data.fragmentNumber(packet, packet.position()) <= 1) {
                models.add(Data.compressModel(packet, packet.position()));
            }
        }

        @Override
        public void packetTooLong(TransportLink refused, int packetSizeBytes, int pathMtuBytes) {}

        @Override
        public void unreachable(TransportLink refused, String reason) {}
    }

    private TestNode node(int id) {
        return new TestNode(
                clock,
                KnetSettings.defaults(id)
                        .withPathMtu(30_000, 1500)
                        .withCompression(new CompressionSettings("zstd", 0, 3)),
                new ProviderSet(List.of(network.provider("udp")), List.of(new TestZstd(), new TestZlib()), List.of()));
    }

    private static void assertModels(Libknet peer, Integer... models) {
        assertEquals(List.of(models), peer.models);
        peer.models.clear();
    }

    @Test
    void sendsZstdToLibknetOnlyAfterReceivingZstd() throws IOException {
        TestNode node = node(1);
        Libknet peer = new Libknet(2);
        node.peer(2, 1);
        clock.runMillis(5000);
        peer.ping();
        node.unicast(2, MESSAGE);
        node.broadcast(MESSAGE);
        clock.runMillis(1);
        assertModels(peer, 0, 0);

        peer.send(1, 1);
        clock.runMillis(1);
        node.unicast(2, MESSAGE);
        clock.runMillis(1);
        assertModels(peer, 0);

        peer.send(2, Compression.ZSTD);
        clock.runMillis(1);
        assertArrayEquals(MESSAGE, node.received.get(node.received.size() - 1).bytes());
        node.unicast(2, MESSAGE);
        node.broadcast(MESSAGE);
        clock.runMillis(1);
        assertModels(peer, Compression.ZSTD, Compression.ZSTD);

        // reconfigured
        peer.send(3, 1);
        clock.runMillis(1);
        node.unicast(2, MESSAGE);
        clock.runMillis(1);
        assertModels(peer, 0);
    }

    @Test
    void restartedPeerMustSendZstdAgain() throws IOException {
        TestNode node = node(1);
        Libknet peer = new Libknet(2);
        node.peer(2, 1);
        clock.runMillis(5000);
        peer.send(1, Compression.ZSTD);
        peer.answers = false;
        clock.runMillis(30_000);
        peer.answers = true;
        clock.runMillis(5000);
        peer.models.clear();
        node.unicast(2, MESSAGE);
        clock.runMillis(1);
        assertModels(peer, 0);
    }

    @Test
    void oneLibknetPeerPreventsZstdOnlyForBroadcasts() throws IOException {
        TestNode node = node(1);
        TestNode carousel = node(3);
        Libknet peer = new Libknet(2);
        node.peer(2, 1);
        node.peer(3, 1);
        carousel.peer(1, 1);
        clock.runMillis(5000);
        node.handle.clearStatistics();
        node.unicast(3, MESSAGE);
        clock.runMillis(1);
        assertEquals(1, node.handle.statistics().txCompressedPackets());
        node.broadcast(MESSAGE);
        clock.runMillis(1);
        assertEquals(1, node.handle.statistics().txCompressedPackets());
        assertModels(peer, 0);
        assertEquals(2, carousel.received.size());
    }
}
