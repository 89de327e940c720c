package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.ClusterSecret;
import carousel.itest.doubles.KeyOnlyConfiguration;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two ends on loopback. */
class LinkTest {
    private static final long TIMEOUT_SECONDS = 20;

    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());

    /** Writes down what it is told. */
    private static final class Notes implements LinkChannel.Listener {
        final BlockingQueue<String> output = new LinkedBlockingQueue<>();
        volatile InstantSource clock = InstantSource.system();
        volatile boolean hasAuthenticationFailed;
        final CompletableFuture<LinkChannel> link = new CompletableFuture<>();

        @Override
        public void authenticated(LinkChannel channel) {
            link.complete(channel);
            output.add("proved");
            channel.send(new Frame.Ready());
        }

        @Override
        public void received(LinkChannel channel, Frame frame) {
            output.add("received " + frame);
        }

        @Override
        public void closed(LinkChannel channel, String reason) {
            hasAuthenticationFailed = channel.hasAuthenticationFailed();
            output.add("closed " + reason);
        }

        String next() throws InterruptedException {
            return String.valueOf(output.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
    }

    private static byte[] key(int fill) {
        byte[] key = new byte[128];
        Arrays.fill(key, (byte) fill);
        return key;
    }

    private static ChannelInitializer<Channel> end(LinkSecurity security, Notes listener) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                LinkChannel.of(
                        channel,
                        security.newHandler(InetSocketAddress.createUnresolved("127.0.0.1", 0)),
                        1 << 20,
                        listener,
                        () -> listener.clock.instant());
            }
        };
    }

    private void connect(LinkSecurity caller, Notes parent, LinkSecurity listener, Notes satellite)
            throws InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Channel serverChannel = new ServerBootstrap()
                .group(threads)
                .channel(LinkSockets.server(threads))
                .childHandler(end(listener, satellite))
                .bind(new InetSocketAddress(loopback, 0))
                .sync()
                .channel();
        var _ = new Bootstrap()
                .group(threads)
                .channel(LinkSockets.client(threads))
                .handler(end(caller, parent))
                .connect(serverChannel.localAddress())
                .sync();
    }

    @AfterEach
    void stop() {
        var _ = threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void peersWithSameKeyExchangeFrames() throws GeneralSecurityException, InterruptedException {
        Notes parent = new Notes();
        Notes satellite = new Notes();
        connect(
                new LinkSecurity(key(1), LinkSecurity.Role.PARENT),
                parent,
                new LinkSecurity(key(1), LinkSecurity.Role.SATELLITE),
                satellite);
        assertEquals("proved", parent.next());
        assertEquals("proved", satellite.next());
        assertEquals("received Ready[]", parent.next());
        assertEquals("received Ready[]", satellite.next());
    }

    @Test
    void rejectsWrongKeyWithReason() throws GeneralSecurityException, InterruptedException {
        Notes parent = new Notes();
        Notes satellite = new Notes();
        connect(
                new LinkSecurity(key(1), LinkSecurity.Role.PARENT),
                parent,
                new LinkSecurity(key(2), LinkSecurity.Role.SATELLITE),
                satellite);
        String events = parent.next();
        assertTrue(events.startsWith("closed it failed to authenticate with this cluster's key"), events);
        events = satellite.next();
        assertTrue(events.startsWith("closed it rejected this node's key or certificate"), events);
        assertTrue(parent.hasAuthenticationFailed && satellite.hasAuthenticationFailed);
    }

    @Test
    void abandonedHandshakeIsNotAnAuthenticationFailure() throws GeneralSecurityException, InterruptedException {
        Notes satellite = new Notes();
        EmbeddedChannel wire =
                new EmbeddedChannel(end(new LinkSecurity(key(1), LinkSecurity.Role.SATELLITE), satellite));
        wire.pipeline().fireChannelInactive();
        assertEquals("closed the connection was closed", satellite.next());
        assertFalse(satellite.hasAuthenticationFailed);
        wire.finishAndReleaseAll();
    }

    @Test
    void failureWithoutAMessageIsNamedByItsType() {
        assertEquals(new LinkFailure("IOException", false), LinkFailure.of(new IOException()));
    }

    @Test
    void peerCannotForgeLogLinesOrSendFramesAfterRejection() throws InterruptedException {
        Notes notes = new Notes();
        EmbeddedChannel wire = new EmbeddedChannel();
        LinkChannel.of(wire, new ChannelInboundHandlerAdapter(), 1 << 20, notes);
        ByteBuf frames = FrameCodec.encode(wire.alloc(), new Frame.Rejection("one\ntwo"));
        FrameCodec.append(frames, new Frame.Ready());
        wire.writeInbound(frames);
        assertEquals(List.of("closed one?two"), List.copyOf(notes.output));
    }

    @Test
    void connectionClosesWhenACertificateExpires(@TempDir Path directory) throws Exception {
        Authority ours = new Authority(directory, "ours");
        LinkSecurity ofSatellite =
                Authority.security(ours.issue("edge", "serverAuth", "127.0.0.1"), LinkSecurity.Role.SATELLITE);
        LinkSecurity ofParent =
                Authority.security(ours.issue("parent", "clientAuth", "127.0.0.1"), LinkSecurity.Role.PARENT);
        Instant notAfter = ofSatellite.expiries().get(0).notAfter();
        Notes parent = new Notes();
        parent.clock = InstantSource.fixed(notAfter.minusMillis(20));
        connect(ofParent, parent, ofSatellite, new Notes());
        assertEquals("proved", parent.next());
        assertEquals("received Ready[]", parent.next());
        parent.clock = InstantSource.fixed(notAfter.plusMillis(1));
        assertEquals(
                "closed the certificate \"CN=edge\" of the peer expired at " + notAfter
                        + "; replace it and reload the configuration",
                parent.next());
        assertTrue(parent.hasAuthenticationFailed);
    }

    @Test
    void expiryOfOwnCertificateAndAuthorityIsNearInTheLastQuarter(@TempDir Path directory) throws Exception {
        Map<String, String> keys = new Authority(directory, "ours").issue("edge", "serverAuth", "127.0.0.1");
        List<CertificateExpiry> expiries =
                Authority.security(keys, LinkSecurity.Role.SATELLITE).expiries();
        assertEquals(
                List.of("\"CN=edge\" in " + directory + "/edge.pem", "\"CN=ours\" in " + directory + "/ours.pem"),
                expiries.stream().map(CertificateExpiry::certificate).toList());
        CertificateExpiry own = expiries.get(0);
        assertFalse(own.isNear(own.notAfter().minus(Duration.ofHours(7))));
        assertTrue(own.isNear(own.notAfter().minus(Duration.ofHours(5))));
    }

    @Test
    void parentOfARemovedAuthorityCannotResumeItsSession(@TempDir Path directory) throws Exception {
        Authority old = new Authority(directory, "old");
        LinkSecurity ofParent =
                Authority.security(old.issue("parent", "clientAuth", "127.0.0.1"), LinkSecurity.Role.PARENT);
        Map<String, String> keys = new HashMap<>(old.issue("edge", "serverAuth", "127.0.0.1"));
        Notes before = new Notes();
        connect(ofParent, before, Authority.security(keys, LinkSecurity.Role.SATELLITE), new Notes());
        assertEquals(List.of("proved", "received Ready[]"), List.of(before.next(), before.next()));

        keys.put(
                "satellites.cafile",
                new Authority(directory, "new")
                        .issue("other", "clientAuth", "127.0.0.1")
                        .getOrDefault("satellites.cafile", ""));
        Notes satellite = new Notes();
        connect(ofParent, new Notes(), Authority.security(keys, LinkSecurity.Role.SATELLITE), satellite);
        assertRejected("certificate", satellite.next());
        assertTrue(satellite.hasAuthenticationFailed);
    }

    /** What parent and satellite are told first, with these files. */
    private List<String> meet(Map<String, String> ofParent, Map<String, String> ofSatellite)
            throws IOException, GeneralSecurityException, InterruptedException {
        return meet(
                Authority.security(ofParent, LinkSecurity.Role.PARENT),
                Authority.security(ofSatellite, LinkSecurity.Role.SATELLITE));
    }

    private List<String> meet(LinkSecurity ofParent, LinkSecurity ofSatellite)
            throws IOException, GeneralSecurityException, InterruptedException {
        Notes parent = new Notes();
        Notes satellite = new Notes();
        connect(ofParent, parent, ofSatellite, satellite);
        return List.of(parent.next(), satellite.next());
    }

    private static void assertRejected(String cause, String events) {
        assertTrue(events.startsWith("closed it failed to authenticate") && events.contains(cause), events);
    }

    @Test
    void certificateIsValidOnlyForItsAuthorityRoleAndAddress(@TempDir Path directory) throws Exception {
        Authority ours = new Authority(directory, "ours");
        Map<String, String> parent = ours.issue("parent", "clientAuth", "127.0.0.1");
        Map<String, String> satellite = ours.issue("edge", "serverAuth", "127.0.0.1");
        assertEquals(List.of("proved", "proved"), meet(parent, satellite));

        assertRejected("client authentication", meet(satellite, satellite).get(1));
        assertRejected(
                "127.0.0.1",
                meet(parent, ours.issue("other", "serverAuth", "127.0.0.2")).get(0));
        Map<String, String> untrusted = new Authority(directory, "theirs").issue("stranger", "serverAuth", "127.0.0.1");
        assertRejected("certification path", meet(parent, untrusted).get(0));
    }

    private static Map<String, String> with(Map<String, String> keys, String name, Object value) {
        Map<String, String> changed = new HashMap<>(keys);
        changed.put("satellites." + name, value.toString());
        return changed;
    }

    /** Connects, and returns how the parent judges that connection with other files. */
    private LinkSecurity.Standing standingAfterReload(
            Map<String, String> ofParent, Map<String, String> ofSatellite, Map<String, String> reloaded)
            throws Exception {
        Notes parent = new Notes();
        connect(
                Authority.security(ofParent, LinkSecurity.Role.PARENT),
                parent,
                Authority.security(ofSatellite, LinkSecurity.Role.SATELLITE),
                new Notes());
        assertEquals(List.of("proved", "received Ready[]"), List.of(parent.next(), parent.next()));
        return Authority.security(reloaded, LinkSecurity.Role.PARENT).standing(parent.link.join());
    }

    @Test
    void withdrawsExactlyTheHoldersOfARemovedAuthority(@TempDir Path directory) throws Exception {
        // Both authorities have the same name, as they do if the manual's commands are repeated.
        Path oldFiles = Files.createDirectory(directory.resolve("old"));
        Path newFiles = Files.createDirectory(directory.resolve("new"));
        Authority old = new Authority(oldFiles, "ca");
        Authority next = new Authority(newFiles, "ca");
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(oldFiles.resolve("ca.pem")) + Files.readString(newFiles.resolve("ca.pem")));
        Map<String, String> finished = next.issue("parent", "clientAuth", "127.0.0.1");
        Map<String, String> parent = with(finished, "cafile", both);
        Map<String, String> oldEdge = with(old.issue("edge", "serverAuth", "127.0.0.1"), "cafile", both);
        Map<String, String> newEdge = with(next.issue("edge", "serverAuth", "127.0.0.1"), "cafile", both);
        assertEquals(LinkSecurity.Standing.WITHDRAWN, standingAfterReload(parent, oldEdge, finished));
        assertEquals(LinkSecurity.Standing.CURRENT, standingAfterReload(parent, newEdge, finished));
        assertEquals(
                LinkSecurity.Standing.OUTDATED,
                standingAfterReload(parent, newEdge, next.issue("renewed", "clientAuth", "127.0.0.1")));
        assertRejected(
                "127.0.0.1",
                meet(parent, old.issue("other", "serverAuth", "127.0.0.2")).get(0));
    }

    @Test
    void nodeWithASecretChecksTheAddressInACertificate(@TempDir Path directory) throws Exception {
        Authority ours = new Authority(directory, "ours");
        Path secret = Files.write(directory.resolve("secret"), key(1));
        Map<String, String> parent =
                with(with(Map.of(), "secretfile", secret), "cafile", directory.resolve("ours.pem"));
        Map<String, String> edge = with(ours.issue("edge", "serverAuth", "127.0.0.1"), "extra_secretfile", secret);
        assertEquals(List.of("proved", "proved"), meet(parent, edge));
        assertRejected(
                "127.0.0.1",
                meet(parent, ours.issue("other", "serverAuth", "127.0.0.2")).get(0));
    }

    @Test
    void extraSecretIsAcceptedUntilItIsRemoved(@TempDir Path directory) throws Exception {
        Path first = Files.write(directory.resolve("first"), key(1));
        Path second = Files.write(directory.resolve("second"), key(2));
        Map<String, String> finished = with(Map.of(), "secretfile", second);
        Map<String, String> early = with(with(Map.of(), "secretfile", first), "extra_secretfile", second);
        Map<String, String> late = with(finished, "extra_secretfile", first);
        assertEquals(LinkSecurity.Standing.OUTDATED, standingAfterReload(early, early, late));
        assertEquals(LinkSecurity.Standing.WITHDRAWN, standingAfterReload(late, early, finished));
        assertEquals(LinkSecurity.Standing.CURRENT, standingAfterReload(late, late, finished));
        assertRejected("does not have the join secret", meet(finished, early).get(0));
    }

    @Test
    void clusterKeyIsNoCredential(@TempDir Path directory) throws Exception {
        Path clusterKey = Files.write(directory.resolve("authkey"), key(1));
        Map<String, String> own = with(Map.of(), "secretfile", Files.write(directory.resolve("secret"), key(2)));
        for (LinkSecurity.Role role : LinkSecurity.Role.values()) {
            assertUnusable("neither secretfile nor certfile", Map.of(), role);
            assertUnusable("neither secretfile nor certfile", with(Map.of(), "extra_secretfile", clusterKey), role);
        }
        for (String name : List.of("secretfile", "extra_secretfile")) {
            assertUnusable(
                    name + " " + clusterKey + " contains the cluster key",
                    with(own, name, clusterKey),
                    LinkSecurity.Role.PARENT);
        }
    }

    private static void assertUnusable(String cause, Map<String, String> keys, LinkSecurity.Role role) {
        ClusterConfiguration configuration =
                KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys).withKey(ClusterSecret.of(key(1)));
        IOException rejection = assertThrows(IOException.class, () -> LinkSecurity.of(configuration, role));
        assertTrue(rejection.toString().contains(cause), rejection::toString);
    }

    @Test
    void rejectsTheKeyOfAnotherCertificate(@TempDir Path directory) throws Exception {
        Authority ours = new Authority(directory, "ours");
        ours.issue("other", "serverAuth", "127.0.0.1");
        Map<String, String> keys =
                with(ours.issue("edge", "serverAuth", "127.0.0.1"), "keyfile", directory.resolve("other.key"));
        IOException rejection =
                assertThrows(IOException.class, () -> Authority.security(keys, LinkSecurity.Role.SATELLITE));
        assertTrue(rejection.toString().contains("does not belong to any certificate"), rejection::toString);
    }

    @Test
    void readsCertificatesAsEditorsSaveThem(@TempDir Path directory) throws Exception {
        Authority ours = new Authority(directory, "ours");
        Map<String, String> parent = ours.issue("parent", "clientAuth", "127.0.0.1");
        Map<String, String> satellite = ours.issue("edge", "serverAuth", "127.0.0.1");
        for (String name : satellite.values()) {
            Path file = Path.of(name);
            Files.writeString(file, "\ufeff" + Files.readString(file).replace("\n", "\r\n"));
        }
        assertEquals(List.of("proved", "proved"), meet(parent, satellite));
    }

    @Test
    void reportsUnusableFile(@TempDir Path directory) throws Exception {
        Map<String, String> keys =
                new HashMap<>(new Authority(directory, "ours").issue("edge", "serverAuth", "127.0.0.1"));
        Supplier<String> problem = () -> String.valueOf(
                assertThrows(IOException.class, () -> Authority.security(keys, LinkSecurity.Role.SATELLITE))
                        .getMessage());
        Path key = Files.writeString(directory.resolve("edge.key"), "nonsense");
        assertTrue(problem.get().contains(key + " is unusable: it has no private key"), problem);
        Files.delete(key);
        assertTrue(problem.get().startsWith("satellites.keyfile " + key + " cannot be read"), problem);
        keys.remove("satellites.keyfile");
        assertEquals("satellites.keyfile is missing: certfile, keyfile and cafile must all be set.", problem.get());
    }
}
