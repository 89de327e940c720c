package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.transport.TransportProvider;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.provider.ProviderOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Two nodes have link 0 over udp and link 1 over quick. Each provider is in a bundle of its own. */
class ProviderNeedsTest {
    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final TransportProvider udp = network.provider("udp");
    private final TransportProvider otherUdp = network.provider("udp");
    private final TransportProvider quick = network.provider("quick");
    private final TestZlib zlib = new TestZlib();
    private final TestCrypto nss = new TestCrypto("nss");
    private final TestCrypto openssl = new TestCrypto("openssl");
    private final TestCrypto lacksTheCipher = new TestCrypto("gcrypt", true);
    private final List<Object> bundles = List.of(udp, otherUdp, quick, zlib, nss, openssl, lacksTheCipher);
    private final TestNode node = start(1);

    ProviderNeedsTest() {
        start(2);
        clock.runMillis(20_000);
    }

    private TestNode start(int id) {
        TestNode started = new TestNode(
                clock,
                KnetSettings.defaults(id)
                        .withCompression(new CompressionSettings("zlib", 0, 6))
                        .withCrypto(TestCrypto.settings("nss", 1)),
                new ProviderSet(
                        List.of(udp, otherUdp, quick),
                        List.of(zlib),
                        List.of(nss, openssl, lacksTheCipher),
                        provider -> new ProviderOrigin(bundles.indexOf(provider), "bundle")));
        started.peer(3 - id, 1);
        started.loop.run(() -> started.handle.addLink(3 - id, TestNode.link(id, 3 - id, 1, "quick", 1)));
        return started;
    }

    private List<String> lossesWithout(Object... providers) {
        Set<Long> ids = Stream.of(providers)
                .map(provider -> (long) bundles.indexOf(provider))
                .collect(Collectors.toSet());
        List<String> losses = new ArrayList<>();
        node.loop.run(() -> losses.addAll(node.handle.lossesWithout(ids)));
        return losses;
    }

    @Test
    void anotherLinkOrProviderReplacesATransport() {
        assertEquals(List.of(), lossesWithout(udp, otherUdp));
        assertEquals(List.of(), lossesWithout(udp, quick));
        assertEquals(List.of("its last link to node 2"), lossesWithout(udp, otherUdp, quick));
    }

    @Test
    void linkThatIsDownReplacesNothing() {
        network.disconnected.add(TestNode.address(2, 0).getAddress());
        clock.runMillis(20_000);
        assertEquals(List.of("its last link to node 2"), lossesWithout(quick));
        assertEquals(List.of(), lossesWithout(udp, otherUdp));
    }

    @Test
    void onlyACryptoProviderThatSupportsTheSettingsCanTakeOver() {
        assertEquals(List.of(), lossesWithout(nss));
        assertEquals(List.of("its only provider of the configured encryption"), lossesWithout(nss, openssl));
    }

    @Test
    void configuredCompressionModelIsNeeded() {
        assertEquals(List.of("its only provider of the compression model zlib"), lossesWithout(zlib));
    }
}
