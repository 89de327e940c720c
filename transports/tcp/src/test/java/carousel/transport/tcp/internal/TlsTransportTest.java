package carousel.transport.tcp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.crypto.ClusterSecret;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.support.PacketRecorder;
import carousel.loop.internal.NodeEventLoop;
import carousel.transport.tcp.internal.RejectionLog.Cause;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class TlsTransportTest extends ConnectionContract {
    private static final TlsTransportProvider TLS = tls(1);

    TlsTransportTest() {
        super(TLS);
    }

    /** Creates a transport with a key derived from the seed. */
    private static TlsTransportProvider tls(int fill) {
        return new TlsTransportProvider(bytes(256, fill));
    }

    private static ClusterSecret key(int fill) {
        return ClusterSecret.of(bytes(256, fill));
    }

    private void useKeys(TransportEndpoint endpoint, int own, int other) throws Exception {
        run(() -> {
            endpoint.useKeys(new LinkKeys(key(own), key(other)));
            return null;
        });
    }

    /** Sends until a packet arrives, because packets are lost while a connection is replaced. */
    private void awaitDelivery(TransportLink link) throws Exception {
        run(() -> {
            there.packets.clear();
            return null;
        });
        await("a packet arrives", () -> {
            link.send(ByteBuffer.allocateDirect(1), 1);
            return !there.packets.isEmpty();
        });
    }

    /** Returns the problem that this end reports about a peer with a different transport or key. */
    private String reasonAgainst(TransportProvider otherProvider) throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        try (NodeEventLoop otherLoop = new NodeEventLoop()) {
            TransportEndpoint[] other = {one};
            PacketRecorder peer = new PacketRecorder();
            otherLoop.execute(() -> {
                try {
                    InetSocketAddress local = new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 0);
                    TransportEndpoint opened = otherProvider.open(otherLoop, local, TransportSettings.DEFAULT, peer);
                    opened.connect(one.localAddress());
                    other[0] = opened;
                } catch (Exception e) {
                    throw new AssertionError(e);
                } finally {
                    peer.problems.add("open");
                }
            });
            assertEquals("open", peer.problems.poll(20, TimeUnit.SECONDS));
            TransportLink link = run(() -> one.connect(other[0].localAddress()));
            String problem = here.problems.poll(20, TimeUnit.SECONDS);
            assertNotNull(problem);
            assertFalse(run(link::isConnected));
            return problem;
        }
    }

    @Test
    void rejectsPeerWithDifferentKey() throws Exception {
        assertEquals("unreachable: " + Cause.WRONG_KEY.description(), reasonAgainst(tls(2)));
    }

    @Test
    void distinguishesMissingTlsFromWrongKey() throws Exception {
        assertEquals(
                "unreachable: " + Cause.ONLY_THIS_END_HAS_TLS.description(), reasonAgainst(new TcpTransportProvider()));
    }

    /** A firewall may let only one of the two ends connect, so the listening end must notice the wrong key, too. */
    @Test
    void countsAWrongKeyAtTheListeningEnd() throws Exception {
        CompletableFuture<InetSocketAddress> failedPeer = new CompletableFuture<>();
        TransportEndpoint caller = open("127.0.0.1", here);
        useKeys(caller, 2, 2);
        try (NodeEventLoop peerLoop = new NodeEventLoop()) {
            CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();
            peerLoop.execute(() -> {
                try {
                    InetSocketAddress local = new InetSocketAddress("127.0.0.2", 0);
                    TransportEndpoint opened =
                            TLS.open(peerLoop, local, TransportSettings.DEFAULT, new FailureListener(failedPeer));
                    opened.connect(new InetSocketAddress(caller.localAddress().getAddress(), 1)); // nothing listens
                    address.complete(opened.localAddress());
                } catch (IOException e) {
                    address.completeExceptionally(e);
                }
            });
            InetSocketAddress listening = address.get();
            run(() -> caller.connect(listening));
            assertEquals(caller.localAddress().getAddress(), failedPeer.get().getAddress());
        }
    }

    /** The peer would report an alert during the handshake as a wrong key. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendsNoAlertWhenAHandshakeTimesOutOrItsLinkCloses(boolean closesLink) throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            server.setSoTimeout(20_000);
            TransportLink link = run(() -> one.connect((InetSocketAddress) server.getLocalSocketAddress()));
            try (Socket slowPeer = server.accept()) {
                slowPeer.setSoTimeout(20_000);
                DataInputStream in = new DataInputStream(slowPeer.getInputStream());
                in.skipNBytes(3); // the type and version of the record that contains the ClientHello
                in.skipNBytes(in.readUnsignedShort());
                if (closesLink) {
                    run(() -> {
                        link.close();
                        return null;
                    });
                }
                assertThrows(SocketException.class, in::read, "a reset must follow, and no further record");
            }
        }
    }

    private record FailureListener(CompletableFuture<InetSocketAddress> failedPeer) implements TransportListener {
        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {}

        @Override
        public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {}

        @Override
        public void unreachable(TransportLink link, String reason) {}

        @Override
        public void authenticationFailed(InetSocketAddress peer) {
            failedPeer.complete(peer);
        }
    }

    @Test
    void keepsTheLinkUpThroughAllPhasesOfAKeyChange() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        TransportLink link = connect(one, other);
        here.problems.clear();
        for (int[] phase : new int[][] {{1, 2}, {2, 1}, {2, 2}}) {
            for (TransportEndpoint endpoint : List.of(one, other)) {
                useKeys(endpoint, phase[0], phase[1]);
                awaitDelivery(link);
            }
        }
        assertEquals(List.of(), List.copyOf(here.problems));
    }

    /** One packet is sent in each iteration of the event loop, and so between any two steps of a handshake. */
    @Test
    void losesNoPacketDuringKeyChangesInQuickSuccession() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        TransportLink link = connect(one, other);
        awaitDelivery(link);
        AtomicInteger sent = new AtomicInteger();
        AtomicBoolean isSending = new AtomicBoolean(true);
        run(() -> {
            there.packets.clear();
            sendContinuously(link, sent, isSending);
            return null;
        });
        for (int old = 1; old <= 3; old++) {
            for (int[] phase : new int[][] {{old, old + 1}, {old + 1, old}, {old + 1, old + 1}}) {
                useKeys(one, phase[0], phase[1]);
                useKeys(other, phase[0], phase[1]);
            }
        }
        TcpLink tcpLink = (TcpLink) link;
        await("the connection is replaced", () -> !tcpLink.isReplacing());
        isSending.set(false);
        await(
                "all packets arrive",
                () -> there.packets.stream()
                                .filter(packet -> packet.bytes().remaining() == 2)
                                .count()
                        == sent.get());
    }

    private void sendContinuously(TransportLink link, AtomicInteger sent, AtomicBoolean isSending) {
        if (isSending.get()) {
            link.send(ByteBuffer.allocate(2), 2);
            sent.incrementAndGet();
            loop.newTimer(() -> sendContinuously(link, sent, isSending)).start(1);
        }
    }

    @Test
    void pendingHandshakeDoesNotRejectAKeyThatIsNowAccepted() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        TransportLink link = run(() -> {
            TransportLink made = one.connect(other.localAddress());
            one.useKeys(new LinkKeys(key(1), key(2)));
            other.useKeys(new LinkKeys(key(2), key(1)));
            other.connect(one.localAddress());
            return made;
        });
        awaitDelivery(link);
        assertFalse(here.problems.contains("unreachable: " + Cause.WRONG_KEY.description()), here.problems::toString);
    }

    @Test
    void closesConnectionsOnWhichThePeerUsedADroppedKey() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        useKeys(one, 1, 2);
        useKeys(other, 2, 1);
        TransportLink link = connect(one, other);
        awaitDelivery(link);
        useKeys(other, 2, 2);
        await("the key is named", () -> there.problems.contains("unreachable: " + Cause.WRONG_KEY.description()));
        await("the link is down", () -> !link.isConnected());
    }

    /** The peer's event loop is blocked, so no handshake shows whether it has the new key. */
    @Test
    void closesAnOutdatedConnectionThatIsNeverReplaced() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        CompletableFuture<TransportEndpoint> peer = new CompletableFuture<>();
        CompletableFuture<Boolean> stalled = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (NodeEventLoop peerLoop = new NodeEventLoop()) {
            peerLoop.execute(() -> {
                try {
                    InetSocketAddress local = new InetSocketAddress("127.0.0.2", 0);
                    TransportEndpoint opened = TLS.open(peerLoop, local, TransportSettings.DEFAULT, there);
                    opened.connect(one.localAddress());
                    peer.complete(opened);
                } catch (IOException e) {
                    peer.completeExceptionally(e);
                }
            });
            InetSocketAddress peerAddress = peer.get().localAddress();
            TransportLink link = run(() -> one.connect(peerAddress));
            awaitDelivery(link);
            try {
                peerLoop.execute(() -> {
                    stalled.complete(true);
                    released.join();
                });
                stalled.get();
                useKeys(one, 2, 2);
                await("the link is down", () -> !link.isConnected());
            } finally {
                released.complete(true);
            }
        }
    }

    /** The handshakes start while the peer's key is still accepted, and complete afterwards. */
    @Test
    void rejectsHandshakesThatWereInFlightWhenTheKeyWasDropped() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        useKeys(one, 1, 2);
        useKeys(other, 2, 1);
        TransportLink link = run(() -> {
            TransportLink made = other.connect(one.localAddress());
            one.connect(other.localAddress());
            other.useKeys(LinkKeys.of(key(2)));
            return made;
        });
        await("the old connection is rejected", () -> {
            assertFalse(link.isConnected());
            return there.problems.contains("unreachable: the cluster key has changed");
        });
    }
}
