package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.Reports;
import carousel.knet.internal.provider.ProviderOrigin;
import carousel.loop.internal.NodeEventLoop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Providers are added and removed on threads other than the event loop. */
class KnetComponentTest {
    private final NodeEventLoop loop = NodeEventLoop.onNio();
    private final KnetComponent component = new KnetComponent(id -> new ProviderOrigin(id, "bundle" + id));

    /** Counts its open endpoints and discards all packets. */
    private static final class CountingTransport implements TransportProvider {
        final AtomicInteger open = new AtomicInteger();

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
                EventLoop owner, InetSocketAddress local, TransportSettings settings, TransportListener listener) {
            open.incrementAndGet();
            return new TransportEndpoint() {
                @Override
                public InetSocketAddress localAddress() {
                    return local;
                }

                @Override
                public TransportLink connect(InetSocketAddress remote) {
                    return new DiscardingLink(remote);
                }

                @Override
                public void close() {
                    open.decrementAndGet();
                }
            };
        }
    }

    private record DiscardingLink(InetSocketAddress remoteAddress) implements TransportLink {
        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {}

        @Override
        public void close() {}
    }

    private static final class IgnoringListener implements KnetListener {
        @Override
        public void received(int sourceHostId, ByteBuffer message) {}

        @Override
        public void reachabilityChanged(int hostId, boolean reachable) {}
    }

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    private <T> T call(Supplier<T> task) throws ExecutionException, InterruptedException {
        return CompletableFuture.supplyAsync(task, loop).get();
    }

    private Knet openWithLink() throws ExecutionException, InterruptedException {
        return call(() -> {
            Knet knet = component.open(KnetSettings.defaults(1), loop, new IgnoringListener());
            knet.addHost(2, "two");
            knet.addLink(2, TestNode.link(1, 2, 0, "udp", 1));
            return knet;
        });
    }

    private boolean isEnabled(Knet knet) throws ExecutionException, InterruptedException {
        return call(() -> knet.links().get(1).enabled());
    }

    @Test
    void usesExistingAndNewTransports() throws Exception {
        CountingTransport transport = new CountingTransport();
        component.bindTransport(transport, Map.of());
        assertTrue(isEnabled(openWithLink()));

        component.unbindTransport(transport);
        component.bindTransport(new CountingTransport(), Map.of());
        // the notification is queued before this query
        assertTrue(isEnabled(openWithLink()));
    }

    @Test
    void nothingUsesAProviderWhenUnbindReturns() throws Exception {
        CountingTransport transport = new CountingTransport();
        component.bindTransport(transport, Map.of());
        Knet knet = openWithLink();
        assertEquals(1, transport.open.get());
        component.unbindTransport(transport);
        assertEquals(0, transport.open.get());
        assertFalse(isEnabled(knet));
    }

    @Test
    void unbindOnTheLoopDoesNotWaitForItself() throws Exception {
        CountingTransport transport = new CountingTransport();
        component.bindTransport(transport, Map.of());
        Knet knet = openWithLink();
        int open = call(() -> {
            component.unbindTransport(transport);
            return transport.open.get();
        });
        assertEquals(0, open);
        assertFalse(isEnabled(knet));
    }

    @Test
    void ignoresAProviderThatIsRemovedBeforeTheLoopRuns() throws Exception {
        CountingTransport transport = new CountingTransport();
        Knet knet = openWithLink();
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch bound = new CountDownLatch(1);
        loop.execute(() -> {
            busy.countDown();
            try {
                bound.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            component.unbindTransport(transport);
        });
        busy.await();
        component.bindTransport(transport, Map.of());
        bound.countDown();
        assertFalse(isEnabled(knet));
        assertEquals(0, transport.open.get());
    }

    @Test
    void highestRankingIsPreferred() throws Exception {
        CountingTransport low = new CountingTransport();
        CountingTransport high = new CountingTransport();
        component.bindTransport(low, Map.of("service.ranking", 1, "service.id", 1L));
        component.bindTransport(high, Map.of("service.ranking", 2, "service.id", 2L));
        openWithLink();
        assertEquals(0, low.open.get());
        assertEquals(1, high.open.get());
        component.unbindTransport(high);
        assertEquals(1, low.open.get());
    }

    private List<String> uses() throws Exception {
        return call(() -> component.providerStatuses().stream()
                .map(status -> status.bundleId() + (status.isInUse() ? " in use" : ": " + status.reasonUnused()))
                .toList());
    }

    private static Map<String, Object> ofBundle(long id, int ranking) {
        return Map.of("service.bundleid", id, "service.id", id, "service.ranking", ranking);
    }

    @Test
    void reportsTheTransportThatLinksKeepAndOneThatIsMissing() throws Exception {
        CountingTransport first = new CountingTransport();
        CountingTransport better = new CountingTransport();
        component.bindTransport(first, ofBundle(1, 0));
        KnetHandle knet = (KnetHandle) openWithLink();
        loop.execute(knet::startupFinished);
        component.bindTransport(better, ofBundle(2, 100));
        assertEquals(
                List.of("2: open links keep another provider of this transport until its bundle stops", "1 in use"),
                uses());
        component.unbindTransport(first);
        assertEquals(List.of("2 in use"), uses());
        assertEquals(List.of(), Reports.problemsOf(component));

        component.unbindTransport(better);
        assertEquals(
                List.of("transport udp"),
                Reports.problemsOf(component).stream().map(Problem::subject).toList());
        loop.execute(() -> knet.removeHost(2));
        assertEquals(List.of(), uses());
        assertEquals(List.of(), Reports.problemsOf(component));
    }

    @Test
    void reportsWhyEachOtherCryptoProviderIsUnused() throws Exception {
        TestCrypto best = new TestCrypto("nss");
        component.bindCrypto(new TestCrypto("nss"), ofBundle(1, -1));
        component.bindCrypto(best, ofBundle(2, 0));
        component.bindCrypto(new TestCrypto("openssl"), ofBundle(3, 50));
        component.bindCrypto(new TestCrypto("nss", true), ofBundle(4, 100));
        Knet knet = openWithLink();
        assertEquals("4: encryption is off", uses().get(0));
        loop.execute(() -> knet.setCrypto(1, TestCrypto.settings("nss", 1)));
        assertEquals(
                List.of(
                        "4: it rejected nss aes256/sha256: Cipher aes256 is not offered.",
                        "3: crypto_model is nss",
                        "2 in use",
                        "1: another provider of this model has a higher service.ranking, or the same and is older"),
                uses());
        component.unbindCrypto(best);
        assertEquals("1 in use", uses().get(2));
    }

    @Test
    void reportsTheCompressionProviderOfTheConfiguredModel() throws Exception {
        component.bindCompression(new TestZlib(), ofBundle(1, 0));
        component.bindCompression(new TestZlib(), ofBundle(2, 100));
        Knet knet = openWithLink();
        assertEquals("2: knet_compression_model is none", uses().get(0));
        loop.execute(() -> knet.setCompression(new CompressionSettings("zlib", 100, 1)));
        assertEquals("2 in use", uses().get(0));
        assertTrue(uses().get(1).contains("higher service.ranking"));
    }

    @Test
    void deactivationClosesOpenHandles() throws Exception {
        CountingTransport transport = new CountingTransport();
        component.bindTransport(transport, Map.of());
        openWithLink();
        component.deactivate();
        assertEquals(0, transport.open.get());
    }

    @Test
    void stoppedLoopDoesNotBlockProviderChanges() throws Exception {
        CountingTransport transport = new CountingTransport();
        component.bindTransport(transport, Map.of());
        openWithLink();
        loop.close();
        component.unbindTransport(transport);
        component.bindTransport(transport, Map.of());
        assertEquals(1, transport.open.get());
    }

    @Test
    void namesTheSettingThatIsOutOfRange() {
        KnetSettings badMtu = KnetSettings.defaults(1).withPathMtu(30_000, 65_536);
        IllegalArgumentException problem = assertThrows(
                IllegalArgumentException.class, () -> component.open(badMtu, loop, new IgnoringListener()));
        assertTrue(String.valueOf(problem.getMessage()).contains("manualMtuBytes"));
        KnetSettings badId = KnetSettings.defaults(0);
        assertThrows(IllegalArgumentException.class, () -> component.open(badId, loop, new IgnoringListener()));
    }
}
