package carousel.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.common.certificate.Credentials;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs handshakes between two in-memory channels. */
@Timeout(60)
class ClusterTlsTest {
    private static byte[] key(int fill) {
        byte[] key = new byte[128];
        Arrays.fill(key, (byte) fill);
        return key;
    }

    /** Returns whether both ends accept each other. If they do, also checks that data gets through. */
    private static boolean canConnect(ClusterTls caller, ClusterTls listener) throws InterruptedException {
        SslHandler outgoing = caller.newHandler(true);
        SslHandler incoming = listener.newHandler(false);
        EmbeddedChannel server = new EmbeddedChannel(incoming);
        EmbeddedChannel client = new EmbeddedChannel(outgoing);
        try {
            while (!outgoing.handshakeFuture().isDone()
                    || !incoming.handshakeFuture().isDone()) {
                move(client, server);
                move(server, client);
                TimeUnit.MILLISECONDS.sleep(1); // Part of the handshake runs on other threads.
            }
            client.writeOutbound(Unpooled.copiedBuffer("hello", StandardCharsets.US_ASCII));
            move(client, server);
            ByteBuf received = server.readInbound();
            assertEquals("hello", received.toString(StandardCharsets.US_ASCII));
            received.release();
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
            return true;
        } catch (DecoderException e) {
            assertInstanceOf(SSLHandshakeException.class, e.getCause());
            return false;
        }
    }

    private static void move(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        to.runPendingTasks();
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Test
    void connectsPeersWithSameKey() throws GeneralSecurityException, InterruptedException {
        assertTrue(canConnect(new ClusterTls(key(1), "node", "node"), new ClusterTls(key(1), "node", "node")));
        assertTrue(canConnect(new ClusterTls(key(1), "parent", "child"), new ClusterTls(key(1), "child", "parent")));
    }

    @Test
    void rejectsDifferentKey() throws GeneralSecurityException, InterruptedException {
        assertFalse(canConnect(new ClusterTls(key(1), "node", "node"), new ClusterTls(key(2), "node", "node")));
    }

    /** A peer with the right key is still rejected if it has the wrong role. */
    @Test
    void rejectsPeerWithWrongRole() throws GeneralSecurityException, InterruptedException {
        assertFalse(canConnect(new ClusterTls(key(1), "parent", "child"), new ClusterTls(key(1), "parent", "child")));
        byte[] key = key(1);
        Credentials parent = Credentials.generate(key, "parent");
        assertTrue(Credentials.isAuthentic(key, "parent", parent.certificate()));
        assertFalse(Credentials.isAuthentic(key, "child", parent.certificate()));
        assertFalse(Credentials.isAuthentic(key(2), "parent", parent.certificate()));
    }

    @Test
    void acceptsASecondKeyDuringAChange() throws GeneralSecurityException, InterruptedException {
        ClusterTls old = new ClusterTls(key(1), "node", "node");
        ClusterTls prepared = old.withKeys(key(1), List.of(key(1), key(2)));
        ClusterTls active = old.withKeys(key(2), List.of(key(2), key(1)));
        ClusterTls done = old.withKeys(key(2), List.of(key(2)));
        assertTrue(canConnect(old, prepared));
        assertTrue(canConnect(prepared, active));
        assertTrue(canConnect(active, done));
        assertFalse(canConnect(prepared, done));
        assertFalse(canConnect(done, prepared));
    }
}
