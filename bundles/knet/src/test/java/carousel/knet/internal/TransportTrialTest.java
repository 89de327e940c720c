package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import carousel.api.crypto.CryptoProvider;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.provider.ProviderOrigin;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 of three gets a new version of its transport. */
class TransportTrialTest {
    private static final long NEW_BUNDLE_ID = 2;
    private static final String LOSES_PACKETS =
            "it carries pings on link 0 to node 2, but loses or truncates large packets or those of a batch";

    private final VirtualClock clock = new VirtualClock();
    private final List<TestNode> nodes = new ArrayList<>();
    private VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final Variant working = new Variant();
    private final List<CryptoProvider> cryptos = List.of(new TestCrypto("nss"));
    private boolean isEncrypted;
    private boolean arePeersLibknet;

    enum Fault {
        ONLY_FIRST,
        ONLY_LAST,
        WITHOUT_SHORT_LAST,
        MERGES,
        TRUNCATES_SENT,
        TRUNCATES_RECEIVED;

        Variant applyTo(Variant transport) {
            switch (this) {
                case ONLY_FIRST -> transport.batches = batch -> batch.subList(0, 1);
                case ONLY_LAST -> transport.batches = batch -> batch.subList(batch.size() - 1, batch.size());
                case WITHOUT_SHORT_LAST ->
                    transport.batches = batch -> batch.stream()
                            .filter(packet -> packet.remaining() == batch.get(0).remaining())
                            .toList();
                case MERGES ->
                    transport.batches = batch -> {
                        ByteBuffer merged =
                                ByteBuffer.allocate(batch.size() * batch.get(0).remaining());
                        batch.forEach(merged::put);
                        return List.of(merged.flip());
                    };
                case TRUNCATES_SENT ->
                    transport.batches =
                            batch -> batch.stream().map(Fault::truncate).toList();
                case TRUNCATES_RECEIVED -> transport.incoming = Fault::truncate;
            }
            return transport;
        }

        private static ByteBuffer truncate(ByteBuffer packet) {
            return packet.limit(Math.min(packet.limit(), packet.position() + 1024));
        }
    }

    /** The virtual network's transport, with changes to what it sends and receives. */
    final class Variant implements TransportProvider {
        UnaryOperator<List<ByteBuffer>> batches = batch -> batch;
        UnaryOperator<ByteBuffer> incoming = packet -> packet;

        @Nullable
        TransportListener listener;

        @Override
        public String name() {
            return "udp";
        }

        @Override
        public int overheadBytes() {
            return 8;
        }

        @Override
        public TransportEndpoint open(
                EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener node)
                throws IOException {
            listener = node;
            Endpoint endpoint = new Endpoint(this, node);
            endpoint.real = network.provider("udp").open(loop, local, settings, endpoint);
            return endpoint;
        }
    }

    private static final class Endpoint implements TransportEndpoint, TransportListener {
        private final Variant variant;
        private final TransportListener node;
        private final List<VariantLink> links = new ArrayList<>();

        @Nullable
        TransportEndpoint real;

        Endpoint(Variant variant, TransportListener node) {
            this.variant = variant;
            this.node = node;
        }

        @Override
        public InetSocketAddress localAddress() {
            return Objects.requireNonNull(real).localAddress();
        }

        @Override
        public TransportLink connect(InetSocketAddress remote) {
            links.add(new VariantLink(variant, Objects.requireNonNull(real).connect(remote), remote));
            return links.get(links.size() - 1);
        }

        @Override
        public void close() {
            Objects.requireNonNull(real).close();
        }

        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {
            node.received(variant.incoming.apply(packet), source);
        }

        @Override
        public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {
            links.stream()
                    .filter(own -> own.real.equals(link))
                    .forEach(own -> node.packetTooLong(own, packetSizeBytes, pathMtuBytes));
        }

        @Override
        public void unreachable(TransportLink link, String reason) {}
    }

    private record VariantLink(Variant variant, TransportLink real, InetSocketAddress remoteAddress)
            implements TransportLink {
        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {
            List<ByteBuffer> batch = new ArrayList<>();
            for (int at = packets.position(); at < packets.limit(); at += packetSizeBytes) {
                batch.add(packets.slice(at, Math.min(packetSizeBytes, packets.limit() - at)));
            }
            variant.batches.apply(batch).forEach(packet -> real.send(packet, packet.remaining()));
        }

        @Override
        public void close() {
            real.close();
        }
    }

    private void start() {
        for (int id = 1; id <= 3; id++) {
            Variant transport = id == 1 ? working : new Variant();
            if (id > 1 && arePeersLibknet) {
                // libknet ignores a probe's padding, and replies with the header alone.
                transport.incoming = packet -> Header.type(packet, packet.position()) == Header.TYPE_PMTUD
                        ? packet.limit(packet.position() + MtuProbe.HEADER_BYTES)
                        : packet;
            }
            KnetSettings settings = KnetSettings.defaults(id);
            nodes.add(new TestNode(
                    clock,
                    isEncrypted ? settings.withCrypto(TestCrypto.settings("nss", 1)) : settings,
                    new ProviderSet(List.of(transport), List.of(), cryptos)));
        }
        for (TestNode node : nodes) {
            IntStream.rangeClosed(1, 3).filter(id -> id != node.id).forEach(id -> node.peer(id, 1));
        }
        clock.runMillis(60_000);
        assertTrue(node().status(2, 0).connected() && node().status(3, 0).connected());
    }

    private TestNode node() {
        return nodes.get(0);
    }

    private void deploy(Variant transport) {
        node().use(new ProviderSet(
                List.of(transport, working),
                List.of(),
                cryptos,
                provider -> transport.equals(provider)
                        ? new ProviderOrigin(NEW_BUNDLE_ID, "a", "2", ProviderOrigin.Source.LOCAL, "new")
                        : new ProviderOrigin(1, "a", "1", ProviderOrigin.Source.DISTRIBUTION, "old")));
    }

    /** Returns why the new transport was dropped, which must be decided within this time. */
    private Optional<String> failureWithin(long millis) {
        List<Optional<String>> results = new ArrayList<>();
        node().loop.run(() -> node().handle.whenTried(NEW_BUNDLE_ID, results::add));
        clock.runMillis(millis);
        assertEquals(1, results.size());
        return results.get(0);
    }

    private void assertAccepted() {
        deploy(new Variant());
        assertEquals(Optional.empty(), failureWithin(1000));
    }

    @ParameterizedTest
    @CsvSource({"false,1500", "true,1500", "false,9000", "false,65535"})
    void acceptsAWorkingTransport(boolean encrypted, int mtuBytes) {
        isEncrypted = encrypted;
        network.interfaceMtuBytes = mtuBytes;
        start();
        deploy(new Variant());
        assertEquals(Optional.empty(), failureWithin(150));
    }

    static Stream<Arguments> faults() {
        return Stream.of(Fault.values())
                .flatMap(fault -> Stream.of(
                        arguments(fault, false, 1500), arguments(fault, true, 1500), arguments(fault, false, 9000)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void dropsATransportThatDamagesBatchesOrLargePackets(Fault fault, boolean encrypted, int mtuBytes) {
        isEncrypted = encrypted;
        network.interfaceMtuBytes = mtuBytes;
        start();
        deploy(fault.applyTo(new Variant()));
        assertEquals(Optional.of(LOSES_PACKETS), failureWithin(mtuBytes == 1500 ? 500 : 1000));

        byte[] message = Payloads.random(1, 20_000);
        node().unicast(2, message);
        clock.runMillis(10);
        assertArrayEquals(message, nodes.get(1).received.get(0).bytes());
        assertEquals(
                List.of("1 up", "3 up"),
                nodes.get(1).reachability.stream().sorted().toList());
    }

    @Test
    void testsWithLargePacketsAlsoRightAfterAnotherChange() {
        start();
        deploy(new Variant());
        deploy(Fault.TRUNCATES_SENT.applyTo(new Variant()));
        assertEquals(Optional.of(LOSES_PACKETS), failureWithin(1000));
    }

    @Test
    void lateRepliesToThePreviousTransportProveNothing() {
        start();
        network.delayNanos = 40_000_000;
        deploy(new Variant());
        clock.runMillis(30);
        deploy(Fault.ONLY_FIRST.applyTo(new Variant()));
        assertEquals(Optional.of(LOSES_PACKETS), failureWithin(1500));
    }

    @Test
    void libknetPeersCanProveAndDisproveATransport() {
        arePeersLibknet = true;
        start();
        assertAccepted();
        deploy(Fault.ONLY_FIRST.applyTo(new Variant()));
        assertEquals(Optional.of(LOSES_PACKETS), failureWithin(1000));
    }

    @Test
    void doesNotRepeatALongBatchWhileThePathIsSilent() {
        network.interfaceMtuBytes = 65_535;
        start();
        network.delayNanos = 200_000_000;
        network.isRecording = true;
        deploy(new Variant());
        clock.runMillis(190);
        assertEquals(
                1,
                network.sent.stream()
                        .filter(sent -> sent.from().equals(TestNode.address(1, 0))
                                && sent.to().equals(TestNode.address(2, 0)))
                        .map(sent -> ByteBuffer.wrap(sent.bytes()))
                        .filter(packet -> packet.limit() > 60_000 && MtuProbe.statesLength(packet, 0, packet.limit()))
                        .count());
        assertEquals(Optional.empty(), failureWithin(1000));
    }

    @Test
    void oneRespondingPeerIsEnough() {
        start();
        network.disconnected.add(TestNode.address(2, 0).getAddress());
        assertAccepted();
    }

    @ParameterizedTest
    @ValueSource(ints = {576, 1280})
    void acceptsATransportOnAPathThatSilentlyDropsLargePackets(int pathMtuBytes) {
        network.pathMtuBytes = pathMtuBytes;
        start();
        assertAccepted();
    }

    @Test
    void acceptsATransportIfThePathBackHasASmallerMtu() {
        working.incoming = packet -> packet.remaining() > 900 ? packet.limit(packet.position() + 1) : packet;
        start();
        Variant transport = new Variant();
        transport.incoming = working.incoming;
        deploy(transport);
        assertEquals(Optional.empty(), failureWithin(1000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsATransportThatReportsALowerLimit(boolean statesItsMtu) {
        start();
        network.interfaceMtuBytes = 1000;
        network.isMtuReported = statesItsMtu;
        assertAccepted();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void acceptsATransportOnALossyPath(long seed) {
        network = new VirtualNetwork(clock, seed);
        start();
        network.lossProbability = 0.3;
        assertAccepted();
    }

    @Test
    void dropsATransportThatReportsItsOwnFailure() {
        start();
        Variant transport = new Variant();
        deploy(transport);
        assertEquals(Optional.empty(), failureWithin(1000));
        node().loop.run(() -> Objects.requireNonNull(transport.listener).failed(new LinkageError("in its read task")));
        assertEquals(Optional.of("java.lang.LinkageError: in its read task"), failureWithin(1000));
    }

    @Test
    void doesNotBlameATransportForWhatTheNodeHasThrown() {
        start();
        Variant transport = new Variant();
        deploy(transport);
        clock.runMillis(1000);
        network.isRecording = true;
        network.disconnected.add(TestNode.address(1, 0).getAddress());
        nodes.get(1).unicast(1, Payloads.random(1, 100));
        network.disconnected.clear();
        node().whenReceived(() -> {
            throw new IllegalStateException("in a service");
        });
        TransportListener listener = Objects.requireNonNull(transport.listener);
        node().loop
                .run(() -> listener.failed(assertThrows(
                        IllegalStateException.class,
                        () -> listener.received(
                                ByteBuffer.wrap(network.sent.get(0).bytes()), TestNode.address(2, 0)))));
        assertEquals(Optional.empty(), failureWithin(1000));
    }
}
