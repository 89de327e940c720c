package carousel.itests.hotswap;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingId;
import carousel.itest.load.BundleSteps;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeOptions;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.inject.Inject;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Runs node 1 from the standard distribution's bundles in the test's own framework. Providers are stopped and started
 * while it sends to node 2, which runs in a separate process.
 */
@RunWith(PaxExam.class)
@ExamReactorStrategy(PerClass.class)
public class SwapIT {
    private static final String GROUP = "swap";
    private static final String CONFIGURATION = """
            totem {
              version: 2
              cluster_name: swap
              transport: knet
              token: 5000
              failure_detection: adaptive
              crypto_model: openssl
              crypto_cipher: aes256
              crypto_hash: sha256
              key: KEY
              %s
              interface {
                linknumber: 0
                mcastport: 5605
              }
            }
            nodelist {
              node {
                name: node1
                nodeid: 1
                ring0_addr: 127.0.0.1
              }
              node {
                name: node2
                nodeid: 2
                ring0_addr: 127.0.0.2
              }
            }
            """.replace("KEY", "k".repeat(128));

    @Inject
    private BundleContext context;

    private NodeProcess peer;

    /** Configures the container to run node 1. */
    @Configuration
    public Option[] configuration() throws IOException {
        Path directory = Files.createTempDirectory("carousel-swap");
        Path file = Files.writeString(
                directory.resolve("corosync.conf"), CONFIGURATION.formatted("knet_compression_model: zlib"));
        return NodeOptions.node(file, "node1", directory.resolve("state"));
    }

    /** Starts the other node. */
    @Before
    public void startPeer() throws Exception {
        Path directory = Files.createTempDirectory("carousel-peer");
        Path file = Files.writeString(directory.resolve("corosync.conf"), CONFIGURATION.formatted(""));
        peer = new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                directory.resolve("node2"),
                List.of(),
                "-c",
                file.toString(),
                "--node",
                "node2");
        LoadBundle.deploy(peer);
        awaitMembers(1, 2);
        peer.awaitMembers(1, 2);
        peer.shell("load:join " + GROUP + " " + directory.resolve("log"));
    }

    /** Stops the other node cleanly. Node 1 would notice a kill only after the token and consensus timeouts. */
    @After
    public void stopPeer() throws Exception {
        try {
            peer.stop();
        } finally {
            peer.close();
        }
        awaitMembers(1);
    }

    private <T> T service(Class<T> type) throws InterruptedException {
        ServiceTracker<T, T> tracker = new ServiceTracker<>(context, type, null);
        tracker.open();
        try {
            T service = tracker.waitForService(Await.TIMEOUT.toMillis());
            assertTrue("no service " + type.getName(), service != null);
            return service;
        } finally {
            tracker.close();
        }
    }

    private NodeStatus status() throws Exception {
        return Await.result("the node reports its status", service(Node.class).status());
    }

    private void awaitMembers(Integer... members) throws InterruptedException {
        Await.until(
                "this node sees the members " + Arrays.toString(members),
                () -> status().synchronised() && status().ring().members().equals(List.of(members)));
    }

    private Bundle bundle(String name) {
        return Arrays.stream(context.getBundles())
                .filter(b -> name.equals(b.getSymbolicName()))
                .findFirst()
                .orElseThrow();
    }

    private long peerCount() throws IOException {
        return Long.parseLong(peer.shell("load:count " + GROUP).replace("count ", ""));
    }

    /** Sends compressible messages until the flag is set. The future gives the number sent. */
    private static CompletableFuture<Long> sendUntil(AtomicBoolean stopSending, CpgSession session) {
        return CompletableFuture.supplyAsync(() -> {
            long sent = 0;
            while (!stopSending.get()) {
                session.multicast(ByteBuffer.allocate(5000)).join();
                sent++;
            }
            return sent;
        });
    }

    @Test
    public void compressionProviderIsStoppedAndStartedWhileMessagesFlow() throws Exception {
        CpgSession session = service(Cpg.class).join(GROUP, (sender, message) -> {});
        Await.result("the session has joined", session.joined());
        RingId ring = status().ring().ring();
        AtomicBoolean stopSending = new AtomicBoolean();
        CompletableFuture<Long> sender = sendUntil(stopSending, session);
        try {
            awaitCompressed(100);
            bundle("carousel.compression.zlib").stop();
            awaitUncompressed(100);
            long compressed = status().knet().txCompressedPackets();
            awaitUncompressed(100);
            assertEquals(compressed, status().knet().txCompressedPackets());
            bundle("carousel.compression.zlib").start();
            awaitCompressed(100);
        } finally {
            stopSending.set(true);
        }
        long sent = Await.result("the sender has finished", sender);
        Await.until("the other node receives all " + sent, () -> peerCount() == sent);
        assertEquals("no new ring", ring, status().ring().ring());
        session.close();
    }

    /** The providers have the same wire format, so the peer does not notice the change. */
    @Test
    public void cryptoProviderIsReplacedWhileMessagesFlow() throws Exception {
        CpgSession session = service(Cpg.class).join(GROUP, (sender, message) -> {});
        Await.result("the session has joined", session.joined());
        RingId ring = status().ring().ring();
        AtomicBoolean stopSending = new AtomicBoolean();
        CompletableFuture<Long> sender = sendUntil(stopSending, session);
        try {
            // The providers in Java are used only while that on libcrypto is stopped.
            awaitEncrypted(100);
            bundle("carousel.crypto.libcrypto").stop();
            for (String provider : List.of("carousel.crypto.jce", "carousel.crypto.bouncycastle")) {
                awaitEncrypted(100);
                bundle(provider).stop();
                awaitEncrypted(100);
                bundle(provider).start();
            }
            bundle("carousel.crypto.libcrypto").start();
            awaitEncrypted(100);
        } finally {
            stopSending.set(true);
        }
        long sent = Await.result("the sender has finished", sender);
        Await.until("the other node receives all " + sent, () -> peerCount() == sent);
        assertEquals("no new ring", ring, status().ring().ring());
        session.close();
    }

    /** Waits until more packets are encrypted and more messages reach the peer, which rejects unencrypted packets. */
    private void awaitEncrypted(int more) throws Exception {
        long encrypted = status().knet().txCryptPackets();
        long arrived = peerCount();
        Await.until(
                more + " more packets are encrypted and messages arrive",
                () -> status().knet().txCryptPackets() >= encrypted + more && peerCount() >= arrived + more);
    }

    private void awaitCompressed(int more) throws Exception {
        long now = status().knet().txCompressedPackets();
        Await.until("messages are compressed", () -> status().knet().txCompressedPackets() > now + more);
    }

    private void awaitUncompressed(int more) throws Exception {
        long now = status().knet().txUncompressedPackets();
        Await.until("messages go uncompressed", () -> status().knet().txUncompressedPackets() > now + more);
    }

    @Test
    public void transportIsStoppedAndStartedAndTheNodeRecovers() throws Exception {
        CpgSession session = service(Cpg.class).join(GROUP, (sender, message) -> {});
        Await.result("the session has joined", session.joined());
        restart(bundle("carousel.transport.udp"));
        awaitMembers(1, 2);
        peer.awaitMembers(1, 2);
        long before = peerCount();
        for (int i = 0; i < 50; i++) {
            Await.result("the message is sent", session.multicast(ByteBuffer.allocate(3000)));
        }
        Await.until("the other node receives messages again", () -> peerCount() == before + 50);
        session.close();
    }

    private void restart(Bundle transport) throws BundleException, InterruptedException {
        transport.stop();
        awaitMembers(1);
        transport.start();
    }

    @Test
    public void sessionSurvivesTotemRestart() throws Exception {
        CpgSession session = service(Cpg.class).join(GROUP, (sender, message) -> {});
        Await.result("the session has joined", session.joined());
        long before = peerCount();
        bundle("carousel.totem").stop();
        assertTrue("the node is down", context.getServiceReference(Node.class) == null);
        CompletableFuture<Void> waiting = session.multicast(ByteBuffer.allocate(10));
        bundle("carousel.totem").start();
        awaitMembers(1, 2);
        Await.result("the message is sent", waiting); // Sent in the one-node ring that every node forms first.
        Await.result("the message is sent", session.multicast(ByteBuffer.allocate(10)));
        Await.until("the other node receives the message", () -> peerCount() == before + 1);
        session.close();
    }

    /** Covers the swaps during which messages keep flowing. {@link SwapMatrixIT} covers all, with a Corosync daemon. */
    @Test
    public void everyPartIsSwappedWhileMessagesFlow() throws Exception {
        Path directory = Files.createTempDirectory("carousel-jars");
        BundleSteps bundles = new BundleSteps(context);
        CpgSession session = service(Cpg.class).join(GROUP, (sender, message) -> {});
        Await.result("the session has joined", session.joined());
        AtomicBoolean stopSending = new AtomicBoolean();
        CompletableFuture<Long> sender = sendUntil(stopSending, session);
        try {
            for (SwapPart part : SwapPart.values()) {
                if (part == SwapPart.TRANSPORT || part == SwapPart.CPG) {
                    continue;
                }
                SwapPart.Jars jars = part.jars(directory);
                for (SwapPart.Change change : SwapPart.Change.values()) {
                    if (change == SwapPart.Change.DEPLOY_ONE_NEVER_SEEN) {
                        continue; // This framework has no deploy directory.
                    }
                    bundles.take(part.removalSteps(change, jars));
                    awaitArrivals(part + " is away: " + change);
                    bundles.take(part.restoreSteps(change, jars, directory));
                    awaitArrivals(part + " is back: " + change);
                    bundles.take(part.restore(change, jars, directory));
                    awaitMembers(1, 2);
                }
            }
        } finally {
            stopSending.set(true);
        }
        long sent = Await.result("the sender has finished", sender);
        Await.until("the other node receives all " + sent, () -> peerCount() == sent);
        session.close();
    }

    private void awaitArrivals(String when) throws Exception {
        long arrived = peerCount();
        Await.until(when + ", and messages arrive", () -> peerCount() >= arrived + 20);
    }

    @Test
    public void sessionsEndWithCpgServiceAndCanRejoin() throws Exception {
        Path directory = Files.createTempDirectory("carousel-jars");
        BundleSteps bundles = new BundleSteps(context);
        SwapPart.Jars jars = SwapPart.CPG.jars(directory);
        for (SwapPart.Change change : SwapPart.Change.values()) {
            if (change == SwapPart.Change.DEPLOY_ONE_NEVER_SEEN) {
                continue;
            }
            EndListener listener = new EndListener();
            CpgSession session = service(Cpg.class).join(GROUP, listener);
            Await.result("the session has joined", session.joined());
            RingId ring = status().ring().ring();
            bundles.take(SwapPart.CPG.removalSteps(change, jars));
            if (change == SwapPart.Change.STOP_AND_START) {
                assertEquals("the ring does not need it", ring, status().ring().ring());
            }
            bundles.take(SwapPart.CPG.restoreSteps(change, jars, directory));
            assertTrue(
                    "the listener gets a reason",
                    !Await.result("the session has ended", listener.reason).isEmpty());
            assertTrue("refused", session.multicast(ByteBuffer.allocate(10)).isCompletedExceptionally());
            awaitMembers(1, 2);
            CpgSession next = service(Cpg.class).join(GROUP, (sender, message) -> {});
            Await.result("the session has joined", next.joined());
            long before = peerCount();
            Await.result("the message is sent", next.multicast(ByteBuffer.allocate(10)));
            Await.until("the other node receives the message", () -> peerCount() == before + 1);
            next.close();
            bundles.take(SwapPart.CPG.restore(change, jars, directory));
            awaitMembers(1, 2);
        }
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
