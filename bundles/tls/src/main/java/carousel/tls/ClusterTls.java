package carousel.tls;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** TLS 1.3 between those that have the cluster's key, and nobody else. */
public final class ClusterTls {
    private static final String VERSION = "TLSv1.3";

    private final byte[] clusterKey;
    private final SSLContext context;

    /**
     * Makes credentials for this process, and tries them: takes longer than a loop may wait.
     *
     * @param own what this end proves to be, besides having the key
     * @param peer what the other end has to prove; the same where both ends are alike
     */
    public ClusterTls(byte[] clusterKey, String own, String peer) throws GeneralSecurityException {
        this.clusterKey = clusterKey.clone();
        context = context(this.clusterKey, own, peer);
        rehearse(context(this.clusterKey, peer, own));
    }

    private static SSLContext context(byte[] clusterKey, String own, String peer) throws GeneralSecurityException {
        SSLContext made = SSLContext.getInstance(VERSION);
        made.init(
                new KeyManager[] {new OwnKey(Credentials.make(clusterKey, own))},
                new TrustManager[] {new Trust(clusterKey, peer)},
                null);
        return made;
    }

    /** Whether it was made with this key. */
    public boolean isOf(byte[] key) {
        return MessageDigest.isEqual(clusterKey, key);
    }

    /**
     * What seals one connection. The costly parts of the handshake are done on other threads than the connection's; it has no deadline.
     *
     * @param isClient whether this end makes the connection
     */
    public SslHandler newHandler(boolean isClient) {
        return newHandler(context, isClient, ForkJoinPool.commonPool());
    }

    private static SslHandler newHandler(SSLContext context, boolean isClient, Executor tasks) {
        SSLEngine engine = context.createSSLEngine();
        engine.setEnabledProtocols(new String[] {VERSION});
        engine.setUseClientMode(isClient);
        if (!isClient) {
            engine.setNeedClientAuth(true);
        }
        SslHandler handler = new SslHandler(engine, false, tasks);
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /** Connects to an end in memory: all classes are there then, and the first handshake does not hold up the node's loop. */
    private void rehearse(SSLContext other) throws GeneralSecurityException {
        SslHandler outgoing = newHandler(context, true, ImmediateExecutor.INSTANCE);
        EmbeddedChannel server = new EmbeddedChannel(newHandler(other, false, ImmediateExecutor.INSTANCE));
        EmbeddedChannel client = new EmbeddedChannel(outgoing);
        boolean isMoving;
        do {
            isMoving = move(client, server);
            isMoving |= move(server, client);
        } while (isMoving);
        boolean isDone = outgoing.handshakeFuture().isSuccess();
        Throwable cause = outgoing.handshakeFuture().cause();
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        if (!isDone) {
            throw new GeneralSecurityException("this Java cannot do TLS 1.3 with it: " + cause, cause);
        }
    }

    private static boolean move(EmbeddedChannel from, EmbeddedChannel to) {
        boolean hasMoved = false;
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
            hasMoved = true;
        }
        return hasMoved;
    }

    /** Goes by the proof in the certificate alone: its name, its issuer and its dates say nothing. */
    private static final class Trust implements X509TrustManager {
        private final byte[] clusterKey;
        private final String expected;

        Trust(byte[] clusterKey, String expected) {
            this.clusterKey = clusterKey;
            this.expected = expected;
        }

        private void check(X509Certificate[] chain) throws CertificateException {
            boolean isProven;
            try {
                isProven = Credentials.isProven(clusterKey, expected, chain[0]);
            } catch (GeneralSecurityException e) {
                throw new CertificateException(e);
            }
            if (!isProven) {
                throw new CertificateException("it does not have this cluster's key");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
