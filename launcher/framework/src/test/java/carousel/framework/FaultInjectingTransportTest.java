package carousel.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import carousel.api.loop.EventLoop;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.DirectLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests node 1's transport with a link to node 2. The wrapped transport only records its calls. */
class FaultInjectingTransportTest {
    private final List<String> events = new ArrayList<>();
    private final NetworkFaults faults = new NetworkFaults();
    private final RecordingTransport real = new RecordingTransport();
    private FaultInjector injector;
    private LoopbackNetwork network;
    private TransportEndpoint endpoint;
    private TransportLink link;

    @BeforeEach
    void open() throws Exception {
        network = LoopbackNetwork.reserve(2, 1);
        injector = new FaultInjector(network, faults);
        FaultInjectingTransport transport = new FaultInjectingTransport(real, network, injector);
        endpoint = transport.open(new DirectLoop(), address(1), TransportSettings.DEFAULT, new RecordingListener());
        link = endpoint.connect(address(2));
    }

    @AfterEach
    void close() {
        network.close();
    }

    private InetSocketAddress address(int node) {
        return new InetSocketAddress(network.address(node, 0), LoopbackNetwork.PORT);
    }

    private void exchange() {
        events.clear();
        link.send(ByteBuffer.allocate(3), 3);
        real.listener.received(ByteBuffer.allocate(4), address(2));
        real.listener.portClosed(real, "Connection refused");
    }

    @Test
    void forwardsBothDirectionsWhenNothingIsCut() {
        exchange();
        assertEquals(List.of("sent 3", "received 4", "refused"), events);
    }

    @Test
    void partitionBlocksBothDirections() {
        faults.partition(List.of(Set.of(2)));
        exchange();
        assertEquals(List.of(), events);
        faults.heal();
        exchange();
        assertEquals(3, events.size());
    }

    @Test
    void cutLinkOfPeerBlocksTraffic() {
        faults.cutLink(2, 0);
        exchange();
        assertEquals(List.of(), events);
    }

    @Test
    void killedNodeDropsAllTraffic() throws Exception {
        injector.disconnect();
        exchange();
        real.listener.received(ByteBuffer.allocate(4), new InetSocketAddress(InetAddress.getByName("192.0.2.1"), 5405));
        assertEquals(List.of(), events);
    }

    @Test
    void partitionDoesNotBlockExternalAddresses() throws Exception {
        faults.partition(List.of(Set.of(1)));
        real.listener.received(ByteBuffer.allocate(4), new InetSocketAddress(InetAddress.getByName("192.0.2.1"), 5405));
        assertEquals(List.of("received 4"), events);
    }

    @Test
    void reportsReferToWrappedLink() {
        real.listener.packetTooLong(real, 1500, 1400);
        assertEquals(List.of("too long"), events);
    }

    @Test
    void forwardsKeysReconnectsAndAuthenticationFailures() {
        endpoint.useKeys(LinkKeys.NONE);
        link.reconnect();
        real.listener.authenticationFailed(address(2));
        assertEquals(List.of("keys", "reconnect", "authentication failed"), events);
    }

    /** Acts as the provider, its endpoint and its link. */
    private final class RecordingTransport implements TransportProvider, TransportEndpoint, TransportLink {
        private TransportListener listener = new RecordingListener();

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public int overheadBytes() {
            return 8;
        }

        @Override
        public TransportEndpoint open(
                EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener owner) {
            listener = owner;
            return this;
        }

        @Override
        public InetSocketAddress localAddress() {
            return address(1);
        }

        @Override
        public TransportLink connect(InetSocketAddress remote) {
            return this;
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return address(2);
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {
            events.add("sent " + packetSizeBytes);
        }

        @Override
        public void useKeys(LinkKeys keys) {
            events.add("keys");
        }

        @Override
        public void reconnect() {
            events.add("reconnect");
        }

        @Override
        public void close() {
            events.add("closed");
        }
    }

    private final class RecordingListener implements TransportListener {
        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {
            events.add("received " + packet.remaining());
        }

        @Override
        public void authenticationFailed(InetSocketAddress peer) {
            events.add("authentication failed");
        }

        @Override
        public void packetTooLong(TransportLink which, int packetSizeBytes, int pathMtuBytes) {
            assertSame(link, which);
            events.add("too long");
        }

        @Override
        public void unreachable(TransportLink which, String reason) {
            events.add("unreachable");
        }

        @Override
        public void portClosed(TransportLink which, String reason) {
            assertSame(link, which);
            events.add("refused");
        }
    }
}
