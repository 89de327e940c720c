package carousel.itests.platform;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import carousel.api.compression.CompressionProvider;
import carousel.api.crypto.CryptoProvider;
import carousel.api.internal.providers.ProviderStatus;
import carousel.api.internal.providers.ProviderUse;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.totem.RingId;
import carousel.api.transport.TransportProvider;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import com.sun.nio.sctp.SctpChannel;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.inject.Inject;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/**
 * Each provider of the distribution arrives at a node that has no other of its kind, is updated while messages flow, and
 * leaves. The tests find the providers in the running node, so they cover a new one too.
 */
@RunWith(NodeExam.class)
@ExamReactorStrategy(PerClass.class)
public class ProviderLifecycleIT {
    /** The transport of each link. */
    private static final List<String> TRANSPORTS = List.of("udp", "tcp", "tls", "sctp");

    private static final String COMPRESSION_MODEL = "knet_compression_model";

    @Inject
    private BundleContext context;

    private ExamNode node;

    @Configuration
    public Option[] configuration() throws IOException {
        return ExamOptions.node(
                ExamOptions.plan(2)
                        .links(TRANSPORTS.size())
                        .crypto("aes256", "sha256")
                        .set("totem.crypto_model", "nss")
                        .set("totem.knet_compression_level", "1"),
                (id, text) -> withTransports(text),
                List.of());
    }

    private static String withTransports(String text) {
        String edited = text;
        for (int link = 0; link < TRANSPORTS.size(); link++) {
            edited = edited.replaceFirst("linknumber: " + link, "$0\nknet_transport: " + TRANSPORTS.get(link));
        }
        return edited;
    }

    @Before
    public void startPeer() throws InterruptedException {
        node = new ExamNode(context);
    }

    @Test
    @Category(Essential.class)
    public void cryptoProvidersThroughTheShell() throws Exception {
        testEach(CryptoProvider.NAMESPACE, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void compressionProvidersThroughTheShell() throws Exception {
        testEach(CompressionProvider.NAMESPACE, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void transportsThroughTheShell() throws Exception {
        testEach(TransportProvider.NAMESPACE, Way.SHELL);
    }

    @Test
    public void cryptoProvidersThroughTheDirectory() throws Exception {
        testEach(CryptoProvider.NAMESPACE, Way.DIRECTORY);
    }

    @Test
    public void compressionProvidersThroughTheDirectory() throws Exception {
        testEach(CompressionProvider.NAMESPACE, Way.DIRECTORY);
    }

    @Test
    public void transportsThroughTheDirectory() throws Exception {
        testEach(TransportProvider.NAMESPACE, Way.DIRECTORY);
    }

    /** This way needs a working ring, which a node without a transport or a crypto provider lacks. */
    @Test
    public void compressionProvidersThroughTheCluster() throws Exception {
        testEach(CompressionProvider.NAMESPACE, Way.CLUSTER);
    }

    private void testEach(String namespace, Way way) throws Exception {
        Set<String> shipped = providers(namespace).stream()
                .map(provider -> context.getBundle(provider.bundleId()).getSymbolicName())
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> declared = Distribution.providers(namespace);
        assertTrue(shipped + " run, of " + declared, !declared.isEmpty() && shipped.containsAll(declared));
        try {
            for (String name : shipped) {
                node.remove(Way.SHELL, name);
            }
            for (String name : shipped) {
                System.out.println("Testing " + name + " through " + way);
                arriveUpdateAndLeave(namespace, name, way);
            }
        } finally {
            for (String name : shipped) {
                node.restore(name);
            }
        }
    }

    private void arriveUpdateAndLeave(String namespace, String name, Way way) throws Exception {
        awaitAbsence(namespace);
        Bundle bundle = node.deployCopy(way, name, "90.0.0");
        Await.until(
                name + " has registered a provider", () -> !providers(namespace).isEmpty());
        List<String> offered =
                providers(namespace).stream().map(ProviderStatus::name).sorted().toList();
        if (offered.equals(List.of("sctp")) && !hasSctp()) {
            updateWithoutSctp(name, way);
        } else {
            for (int i = 0; i < offered.size(); i++) {
                updateInUse(namespace, offered.get(i), bundle, way, "91.0." + i);
            }
        }
        if (way == Way.CLUSTER) {
            IOException rejection = assertThrows(IOException.class, () -> node.remove(way, name));
            assertTrue(rejection.toString(), rejection.toString().contains("would lose its only provider"));
            node.reload((id, text) -> without(COMPRESSION_MODEL, text));
            node.remove(way, name);
        } else if (namespace.equals(CompressionProvider.NAMESPACE)) {
            leaveWhileCompressing(name, way);
        } else {
            node.remove(way, name);
        }
        awaitAbsence(namespace);
    }

    /** Makes the node depend on one model or transport of a bundle, and updates the bundle. */
    private void updateInUse(String namespace, String offered, Bundle bundle, Way way, String version)
            throws Exception {
        select(namespace, offered);
        node.cluster().awaitRing();
        try (GroupTraffic traffic = new GroupTraffic(node.cluster())) {
            assertWorks(namespace, offered, bundle, traffic);
            RingId ring = node.status().ring().ring();
            node.deployCopy(way, bundle.getSymbolicName(), version);
            assertWorks(namespace, offered, bundle, traffic);
            traffic.assertComplete();
            assertEquals(
                    "the ring after the update of " + offered,
                    ring,
                    node.status().ring().ring());
            System.out.println("Messages flow with " + offered);
        } finally {
            node.cluster().heal();
        }
    }

    private void select(String namespace, String offered) throws Exception {
        if (!namespace.equals(TransportProvider.NAMESPACE)) {
            String key = namespace.equals(CryptoProvider.NAMESPACE) ? "crypto_model" : COMPRESSION_MODEL;
            node.cluster().awaitRing();
            node.reload((id, text) -> without(key, text).replaceFirst("totem \\{", "$0\n" + key + ": " + offered));
            return;
        }
        assertTrue("Add the transport " + offered + " to this test.", TRANSPORTS.contains(offered));
        node.cluster().awaitLink(1, 2, TRANSPORTS.indexOf(offered), true);
        for (int link = 0; link < TRANSPORTS.size(); link++) {
            if (link != TRANSPORTS.indexOf(offered)) {
                node.cluster().cutLink(2, link);
                node.cluster().awaitLink(1, 2, link, false);
            }
        }
    }

    private static String without(String key, String text) {
        return text.replaceFirst(key + ": .*", "");
    }

    private void assertWorks(String namespace, String offered, Bundle bundle, GroupTraffic traffic) throws Exception {
        ProviderStatus inUse = new ProviderStatus(namespace, offered, bundle.getBundleId(), "");
        Await.untilAsserted(
                offered + " of " + bundle + " is in use",
                () -> assertTrue(
                        providers(namespace).toString(), providers(namespace).contains(inUse)));
        KnetStatistics before = node.status().knet();
        traffic.awaitFlow(offered + " of " + bundle + " is in use");
        KnetStatistics after = node.status().knet();
        assertTrue(
                after.txCryptPackets() > before.txCryptPackets() && after.rxCryptPackets() > before.rxCryptPackets());
        if (namespace.equals(CompressionProvider.NAMESPACE)) {
            assertTrue(offered + " compresses", after.txCompressedPackets() > before.txCompressedPackets());
            assertTrue(offered + " decompresses", after.rxCompressedPackets() > before.rxCompressedPackets());
        }
    }

    /** Without its provider, a node sends uncompressed messages. It cannot read compressed ones, so its peer sends none. */
    private void leaveWhileCompressing(String name, Way way) throws Exception {
        node.reload((id, text) -> id == 1 ? text : without(COMPRESSION_MODEL, text));
        try (GroupTraffic traffic = new GroupTraffic(node.cluster())) {
            traffic.awaitFlow("only node 1 compresses");
            node.remove(way, name);
            awaitMissing("compression");
            long compressed = node.status().knet().txCompressedPackets();
            traffic.awaitFlow(name + " has left");
            assertEquals(compressed, node.status().knet().txCompressedPackets());
            traffic.assertComplete();
        }
        node.reload((id, text) -> without(COMPRESSION_MODEL, text));
    }

    private void awaitAbsence(String namespace) throws Exception {
        Await.untilAsserted("no provider is left", () -> assertEquals(List.of(), providers(namespace)));
        if (!namespace.equals(CompressionProvider.NAMESPACE)) {
            awaitMissing(namespace.equals(CryptoProvider.NAMESPACE) ? "crypto" : "transport");
            Await.untilAsserted(
                    "all links are down", () -> assertFalse(links().stream().anyMatch(LinkStatus::connected)));
        }
    }

    private void awaitMissing(String kind) throws InterruptedException {
        Await.untilAsserted(
                "the node reports the missing provider",
                () -> assertTrue(
                        node.problems().toString(),
                        node.problems().stream()
                                .anyMatch(problem -> problem.kind().equals("provider_missing")
                                        && problem.subject().startsWith(kind))));
    }

    /** Checks that the link names what the host lacks. {@link SctpLifecycleIT} has a kernel with SCTP. */
    private void updateWithoutSctp(String name, Way way) throws Exception {
        awaitSctpProblem();
        node.deployCopy(way, name, "91.0.0");
        awaitSctpProblem();
    }

    private void awaitSctpProblem() throws InterruptedException {
        Await.untilAsserted("the link names what SCTP lacks", () -> {
            String problem = links().get(TRANSPORTS.indexOf("sctp")).problem();
            assertTrue(problem, problem.matches("(?s).*(kernel|libsctp).*"));
        });
    }

    private static boolean hasSctp() throws IOException {
        try {
            SctpChannel.open().close();
            return true;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }

    private List<LinkStatus> links() throws Exception {
        return node.status().links().stream().filter(link -> link.hostId() == 2).toList();
    }

    private List<ProviderStatus> providers(String namespace) {
        return node.service(ProviderUse.class).providerStatuses().stream()
                .filter(provider -> provider.namespace().equals(namespace))
                .toList();
    }
}
