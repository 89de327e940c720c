package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.api.transport.TransportProvider;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.provider.ProviderOrigin;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 gets faulty providers, while its peer keeps working ones. */
class FaultyProvidersTest {
    private static final byte[] MESSAGE = Payloads.text(1, 5000);

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final TransportProvider udp = network.provider("udp");
    private final TestZlib zlib = new TestZlib();
    private final TestCrypto crypto = new TestCrypto("nss");
    private final TestNode node = start(1);
    private final TestNode peer = start(2);
    private Fault fault = (method, arguments, call) -> call.call();

    private interface Fault {
        @Nullable
        Object apply(String method, Object[] arguments, Callable<Object> call) throws Exception;
    }

    private TestNode start(int id) {
        TestNode started = new TestNode(
                clock,
                KnetSettings.defaults(id)
                        .withCompression(new CompressionSettings("zlib", 0, 6))
                        .withCrypto(TestCrypto.settings("nss", 1)),
                new ProviderSet(List.of(udp), List.of(zlib), List.of(crypto)));
        started.loop.run(started.handle::startupFinished);
        started.peer(3 - id, 1);
        clock.runMillis(3000);
        return started;
    }

    /** Passes all calls of an object, and of the objects that it creates, through {@link #fault}. */
    private <T> T faulty(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                    }
                    try {
                        Object result =
                                fault.apply(method.getName(), arguments, () -> method.invoke(target, arguments));
                        return result != null && method.getReturnType().isInterface()
                                ? faulty(method.getReturnType(), result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }

    private void deploy(String kind) {
        node.use(new ProviderSet(
                kind.equals("transport") ? List.of(faulty(TransportProvider.class, udp), udp) : List.of(udp),
                kind.equals("compression") ? List.of(faulty(CompressionProvider.class, zlib), zlib) : List.of(zlib),
                kind.equals("crypto") ? List.of(faulty(CryptoProvider.class, crypto), crypto) : List.of(crypto),
                provider -> provider instanceof Proxy
                        ? new ProviderOrigin(2, "carousel.a", "2", ProviderOrigin.Source.LOCAL, "new")
                        : new ProviderOrigin(1, "carousel.a", "1", ProviderOrigin.Source.DISTRIBUTION, "old")));
        clock.runMillis(2000);
    }

    private void throwIn(String failing) {
        fault = (method, arguments, call) -> {
            if (method.equals(failing)) {
                throw new UnsatisfiedLinkError("no library");
            }
            return call.call();
        };
    }

    private boolean exchangesMessages() {
        node.received.clear();
        peer.received.clear();
        node.unicast(2, MESSAGE);
        peer.unicast(1, MESSAGE);
        clock.runMillis(300);
        return Stream.of(node, peer)
                .allMatch(each -> each.received.size() == 1
                        && Arrays.equals(MESSAGE, each.received.get(0).bytes()));
    }

    private List<String> problems() {
        return node.handle.providerReport().problems().stream()
                .map(Problem::message)
                .toList();
    }

    private void assertNewOneWorks() {
        assertTrue(exchangesMessages());
        assertEquals(List.of(), problems());
        assertTrue(node.handle.providerReport().statuses().stream()
                .anyMatch(status -> status.bundleId() == 2 && status.isInUse()));
    }

    private void assertDropped(String cause) {
        assertTrue(exchangesMessages());
        assertEquals(List.of("A provider of the bundle new has failed: " + cause + "."), problems());
        assertEquals(
                1,
                node.log().stream().filter(line -> line.contains("has failed")).count());
        assertEquals(List.of("1 up"), peer.reachability);
    }

    @ParameterizedTest
    @CsvSource({
        "compression,model",
        "compression,modelNumber",
        "compression,newCompressor",
        "compression,newDecompressor",
        "compression,compress",
        "crypto,model",
        "crypto,newPacketCrypto",
        "crypto,hashBytes",
        "crypto,open",
        "transport,name",
        "transport,open",
        "transport,connect",
        "transport,overheadBytes",
        "transport,send"
    })
    void providerThatThrowsAtItsStartIsDropped(String kind, String method) {
        throwIn(method);
        deploy(kind);
        assertDropped("java.lang.UnsatisfiedLinkError: no library");
    }

    @ParameterizedTest
    @CsvSource({
        "compression,compress",
        "compression,decompress",
        "crypto,sealAll",
        "crypto,open",
        "transport,send",
        "transport,isConnected"
    })
    void providerThatThrowsLaterIsDropped(String kind, String method) {
        deploy(kind);
        assertNewOneWorks();
        assertEquals(List.of("2 up"), node.reachability);
        throwIn(method);
        exchangesMessages();
        clock.runMillis(3000);
        assertDropped("java.lang.UnsatisfiedLinkError: no library");
        assertEquals(0, peer.handle.statistics().dropped(DropReason.NOT_AUTHENTIC));
    }

    @ParameterizedTest
    @CsvSource({"compression,decompress", "crypto,open"})
    void providerThatLaterRejectsValidPacketsIsDropped(String kind, String failing) {
        deploy(kind);
        fault = (method, arguments, call) -> method.equals(failing) ? false : call.call();
        exchangesMessages();
        assertDropped("it rejects valid packets");
    }

    @Test
    void providerThatReadsOnlyItsOwnFormatCarriesNoTraffic() {
        fault = (method, arguments, call) ->
                method.equals("newPacketCrypto") ? crypto.newPacketCrypto(TestCrypto.settings("nss", 2)) : call.call();
        deploy("crypto");
        assertDropped("it cannot read what the bundle old writes");
        assertEquals(0, peer.handle.statistics().dropped(DropReason.NOT_AUTHENTIC));
    }

    @Test
    void compressorThatLaterWritesGarbageIsDropped() {
        deploy("compression");
        fault = (method, arguments, call) -> {
            if (method.equals("compress")) {
                ((ByteBuffer) arguments[1]).put((byte) 0);
            }
            return call.call();
        };
        assertDropped("it has written a message that the previous provider cannot read");
    }

    @Test
    void silentTransportIsDroppedAndTheLinkReturns() {
        clock.runMillis(20_000);
        fault = (method, arguments, call) -> method.equals("send") ? null : call.call();
        deploy("transport");
        assertEquals(
                List.of("A provider of the bundle new has failed: it did not bring back link 0 to node 2."),
                problems());
        // One lost ping takes a link down, and three bring it up again.
        clock.runMillis(3 * 800);
        assertTrue(exchangesMessages());
    }

    @Test
    void providerThatThrowsForDamagedPacketsStays() {
        fault = (method, arguments, call) -> {
            Object result = call.call();
            if (method.equals("open") && result.equals(false)) {
                throw new StackOverflowError();
            }
            return result;
        };
        deploy("crypto");
        for (int i = 1; i <= 200; i++) {
            network.inject(TestNode.address(2, 0), TestNode.address(1, 0), Payloads.random(i, i));
        }
        assertNewOneWorks();
        assertEquals(200, node.handle.statistics().dropped(DropReason.NOT_AUTHENTIC));
    }

    @Test
    void onlyCryptoProviderSendsNothingWhileItFailsAndThenReturns() {
        Fault none = fault;
        node.useCryptos(faulty(CryptoProvider.class, crypto));
        throwIn("sealAll");
        network.isRecording = true;
        assertFalse(exchangesMessages());
        clock.runMillis(20_000);
        assertEquals(
                Set.of(TestNode.address(2, 0)),
                network.sent.stream().map(VirtualNetwork.Sent::from).collect(Collectors.toSet()));
        assertEquals(
                1,
                node.log().stream().filter(line -> line.contains("has failed")).count());
        fault = none;
        clock.runMillis(70_000);
        assertTrue(exchangesMessages());
        assertEquals(List.of(), problems());
    }
}
