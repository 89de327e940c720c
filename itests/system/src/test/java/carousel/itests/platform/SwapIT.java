package carousel.itests.platform;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;
import static org.ops4j.pax.exam.CoreOptions.bundle;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.api.totem.RingId;
import carousel.itest.load.BundleSteps;
import carousel.itests.fixture.Await;
import carousel.itests.hotswap.SwapPart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.inject.Inject;
import org.junit.Before;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.OptionUtils;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.BundleContext;

/** Stops, starts and replaces the parts of a node through the framework's own API, while it sends to its peer. */
@RunWith(NodeExam.class)
@ExamReactorStrategy(PerClass.class)
public class SwapIT {
    private static final String GROUP = "swap";

    @Inject
    private BundleContext context;

    private ExamNode node;

    /** Only node 1 compresses, so that it can read its peer's messages without the provider. */
    @Configuration
    public Option[] configuration() throws IOException {
        return OptionUtils.combine(
                ExamOptions.node(
                        ExamOptions.plan(2).crypto("aes256", "sha256").set("totem.crypto_model", "openssl"),
                        (id, text) -> id == 1 ? text.replace("totem {", "totem {\nknet_compression_model: zlib") : text,
                        List.of()),
                bundle("reference:" + Path.of(System.getProperty("load.jar")).toUri()));
    }

    @Before
    public void startPeer() throws InterruptedException {
        node = new ExamNode(context);
    }

    /** The providers have the same wire format, so the peer does not notice the change. */
    @Test
    public void cryptoProvidersTakeOverFromEachOther() throws Exception {
        try (GroupTraffic traffic = new GroupTraffic(node.cluster())) {
            RingId ring = node.status().ring().ring();
            // The providers in Java are used only while that on libcrypto is stopped.
            node.bundle("carousel.crypto.libcrypto").stop();
            for (String provider : List.of("carousel.crypto.jce", "carousel.crypto.bouncycastle")) {
                traffic.awaitFlow(provider + " runs");
                node.bundle(provider).stop();
                traffic.awaitFlow(provider + " is stopped");
                node.bundle(provider).start();
            }
            node.bundle("carousel.crypto.libcrypto").start();
            traffic.awaitFlow("all providers run");
            traffic.assertComplete();
            assertEquals("no new ring", ring, node.status().ring().ring());
        }
    }

    @Test
    public void sessionSurvivesTotemRestart() throws Exception {
        CpgSession session = join((sender, message) -> {});
        node.bundle("carousel.totem").stop();
        assertFalse("the node is down", node.has(Node.class));
        CompletableFuture<Void> waiting = session.multicast(ByteBuffer.allocate(10));
        node.bundle("carousel.totem").start();
        node.cluster().awaitRing();
        Await.result("the message is sent", waiting); // Sent in the one-node ring that every node forms first.
        assertReachesPeer(session);
        session.close();
    }

    /** Covers the swaps during which messages keep flowing. {@code SwapMatrixIT} covers all, with a Corosync daemon. */
    @Test
    public void everyPartIsSwappedWhileMessagesFlow() throws Exception {
        BundleSteps bundles = new BundleSteps(context);
        try (GroupTraffic traffic = new GroupTraffic(node.cluster())) {
            for (SwapPart part : EnumSet.complementOf(EnumSet.of(SwapPart.TRANSPORT, SwapPart.CPG))) {
                SwapPart.Jars jars = part.jars(node.jars());
                for (SwapPart.Change change : SwapPart.Change.values()) {
                    bundles.take(part.removalSteps(change, jars));
                    traffic.awaitFlow(part + " is away: " + change);
                    bundles.take(part.restoreSteps(change, jars, node.deployDirectory()));
                    traffic.awaitFlow(part + " is back: " + change);
                    bundles.take(part.restore(change, jars, node.deployDirectory()));
                    node.cluster().awaitRing();
                }
            }
            traffic.assertComplete();
        }
    }

    @Test
    public void sessionsEndWithCpgServiceAndCanRejoin() throws Exception {
        BundleSteps bundles = new BundleSteps(context);
        SwapPart.Jars jars = SwapPart.CPG.jars(node.jars());
        for (SwapPart.Change change : SwapPart.Change.values()) {
            EndListener listener = new EndListener();
            CpgSession session = join(listener);
            RingId ring = node.status().ring().ring();
            bundles.take(SwapPart.CPG.removalSteps(change, jars));
            if (change == SwapPart.Change.STOP_AND_START) {
                assertEquals(
                        "the ring does not need it", ring, node.status().ring().ring());
            }
            bundles.take(SwapPart.CPG.restoreSteps(change, jars, node.deployDirectory()));
            assertFalse(
                    "the listener gets a reason",
                    Await.result("the session has ended", listener.reason).isEmpty());
            assertTrue("refused", session.multicast(ByteBuffer.allocate(10)).isCompletedExceptionally());
            node.cluster().awaitRing();
            CpgSession next = join((sender, message) -> {});
            assertReachesPeer(next);
            next.close();
            bundles.take(SwapPart.CPG.restore(change, jars, node.deployDirectory()));
            node.cluster().awaitRing();
        }
    }

    private CpgSession join(GroupListener listener) throws Exception {
        CpgSession session = node.service(Cpg.class).join(GROUP, listener);
        Await.result("the session has joined", session.joined());
        return session;
    }

    private void assertReachesPeer(CpgSession session) throws Exception {
        CompletableFuture<Integer> length = new CompletableFuture<>();
        CpgSession peer = node.cluster()
                .node(2)
                .service(Cpg.class)
                .join(GROUP, (sender, message) -> length.complete(message.remaining()));
        Await.result("the peer has joined", peer.joined());
        Await.result("the message is sent", session.multicast(ByteBuffer.allocate(3000)));
        assertEquals(3000, (int) Await.result("the peer receives the message", length));
        peer.close();
    }

    private static final class EndListener implements GroupListener {
        final CompletableFuture<String> reason = new CompletableFuture<>();

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {}

        @Override
        public void sessionEnded(String why) {
            reason.complete(why);
        }
    }
}
