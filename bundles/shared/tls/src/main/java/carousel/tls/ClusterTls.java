package carousel.tls;

import carousel.api.process.ThreadPools;
import carousel.common.certificate.Credentials;
import carousel.common.certificate.NodeIdentity;
import carousel.common.certificate.SingleKeyManager;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** TLS 1.3 in which both ends authenticate with the cluster key. Thread-safe. */
public final class ClusterTls {
    private static final String VERSION = "TLSv1.3";

    private final String ownRole;
    private final String peerRole;
    private final KeyManager identity;
    private final ClusterKeyTrustManager trust;
    private final SSLContext context;

    /**
     * Creates the credentials and tests them with an in-memory handshake. This is too slow for the event loop.
     *
     * @param ownRole the role that this end's certificate states
     * @param peerRole the role that the peer's certificate must state; the same as {@code ownRole} between equal peers
     */
    public ClusterTls(byte[] clusterKey, String ownRole, String peerRole) throws GeneralSecurityException {
        this(clusterKey, List.of(clusterKey), ownRole, peerRole);
        warmUp(new ClusterTls(clusterKey, List.of(clusterKey), peerRole, ownRole).context);
    }

    private ClusterTls(byte[] ownKey, List<byte[]> acceptedKeys, String ownRole, String peerRole)
            throws GeneralSecurityException {
        this.ownRole = ownRole;
        this.peerRole = peerRole;
        trust = new ClusterKeyTrustManager(
                acceptedKeys.stream().map(byte[]::clone).toList(), peerRole);
        context = SSLContext.getInstance(VERSION);
        identity = new SingleKeyManager(ownKey.clone(), ownRole);
        context.init(new KeyManager[] {identity}, new TrustManager[] {trust}, null);
        context.getServerSessionContext().setSessionTimeout(NodeIdentity.NO_TICKETS_SECONDS);
    }

    /**
     * Returns an instance with the same roles and other keys. May be called on the event loop, because the first
     * handshake creates the credentials on another thread.
     *
     * @param ownKey the key with which this end authenticates
     * @param acceptedKeys the keys with which a peer may authenticate
     */
    public ClusterTls withKeys(byte[] ownKey, List<byte[]> acceptedKeys) {
        try {
            return new ClusterTls(ownKey, acceptedKeys, ownRole, peerRole);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK no longer offers " + VERSION + ".", e);
        }
    }

    /** Returns this end's credentials, for a TLS context that also trusts other peers. */
    public KeyManager keyManager() {
        return identity;
    }

    /** Returns the check of peers, for a TLS context that also trusts other peers. */
    public X509TrustManager trustManager() {
        return trust;
    }

    /**
     * Returns whether the peer of a connection authenticated with a key that this instance accepts. The connection's
     * handler may have been created by another instance, with different keys.
     */
    public boolean trustsPeer(SslHandler handler) {
        try {
            return handler.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate certificate
                    && trust.isTrusted(certificate);
        } catch (SSLPeerUnverifiedException | GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Creates the TLS handler for one connection. The expensive parts of the handshake run on the shared executor. The
     * handshake has no timeout, so the caller must enforce one.
     *
     * @param isClient whether this end opens the connection
     */
    public SslHandler newHandler(boolean isClient) {
        return newHandler(isClient, ThreadPools.shared());
    }

    /** Creates a handler like {@link #newHandler(boolean)}, whose handshake runs its expensive parts on this executor. */
    public SslHandler newHandler(boolean isClient, Executor tasks) {
        return newHandler(context, isClient, tasks);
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

    /**
     * Runs a handshake in memory to load all classes, so that the first real handshake does not block the event loop.
     */
    private void warmUp(SSLContext other) throws GeneralSecurityException {
        SslHandler outgoing = newHandler(context, true, ImmediateExecutor.INSTANCE);
        EmbeddedChannel server = new EmbeddedChannel(newHandler(other, false, ImmediateExecutor.INSTANCE));
        EmbeddedChannel client = new EmbeddedChannel(outgoing);
        boolean hasProgress;
        do {
            hasProgress = move(client, server);
            hasProgress |= move(server, client);
        } while (hasProgress);
        boolean isDone = outgoing.handshakeFuture().isSuccess();
        Throwable cause = outgoing.handshakeFuture().cause();
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        if (!isDone) {
            throw new GeneralSecurityException("a test handshake with TLS 1.3 failed in this JVM: " + cause, cause);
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

    /** Trusts a certificate if it contains a valid HMAC made with a cluster key. Issuer and dates are ignored. */
    private static final class ClusterKeyTrustManager implements X509TrustManager {
        private final List<byte[]> keys;
        private final String expected;

        ClusterKeyTrustManager(List<byte[]> keys, String expected) {
            this.keys = keys;
            this.expected = expected;
        }

        boolean isTrusted(X509Certificate certificate) throws GeneralSecurityException {
            for (byte[] key : keys) {
                if (Credentials.isAuthentic(key, expected, certificate)) {
                    return true;
                }
            }
            return false;
        }

        private void check(X509Certificate[] chain) throws CertificateException {
            boolean isTrusted;
            try {
                isTrusted = isTrusted(chain[0]);
            } catch (GeneralSecurityException e) {
                throw new CertificateException(e);
            }
            if (!isTrusted) {
                throw new CertificateException("the peer did not authenticate with the cluster key");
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
