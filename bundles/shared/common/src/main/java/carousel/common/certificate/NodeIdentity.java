package carousel.common.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A node's own permanent TLS key, for blocking sockets. Peers recognise it by its fingerprint, as SSH does with host
 * keys, so one node can be revoked without replacing a shared secret. This class does not need Netty. Thread-safe.
 */
public final class NodeIdentity {
    /**
     * The TLS session timeout. It exceeds TLS 1.3's limit of seven days on purpose, because the JDK then issues no
     * session tickets. A ticket would let a peer resume its session without a certificate check, even after a key
     * change.
     */
    public static final int NO_TICKETS_SECONDS = 8 * 24 * 60 * 60;

    private static final String VERSION = "TLSv1.3";
    private static final int FINGERPRINT_BYTES = 20;
    private static final String SIGNATURE_ALGORITHM = "SHA256withECDSA";

    /** Precedes each signed message, so that a signature is of no use in a TLS handshake, or the reverse. */
    private static final String SIGNATURE_CONTEXT = "Carousel node signature\n";

    private final Credentials credentials;
    private final String fingerprint;
    private @Nullable SSLContext context;

    private NodeIdentity(Credentials credentials) throws GeneralSecurityException {
        this.credentials = credentials;
        fingerprint = fingerprintOf(credentials.certificate().getPublicKey());
    }

    /** Creates a new key. */
    public static NodeIdentity generate() {
        try {
            // Peers ignore the certificate's name, so its HMAC needs no secret.
            return new NodeIdentity(Credentials.generate(new byte[1], "node"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK cannot create a TLS key: " + e.getMessage(), e);
        }
    }

    /** Restores the result of {@link #encode}. */
    public static NodeIdentity decode(byte[] encoded) throws GeneralSecurityException {
        ByteArrayInputStream in = new ByteArrayInputStream(encoded);
        X509Certificate certificate =
                (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(in.readAllBytes()));
        return new NodeIdentity(new Credentials(key, certificate));
    }

    /** Returns the certificate followed by the unencrypted private key. */
    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            out.writeBytes(credentials.certificate().getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK cannot encode a certificate that it has parsed.", e);
        }
        out.writeBytes(credentials.key().getEncoded());
        return out.toByteArray();
    }

    /** Returns the first 160 bits of the SHA-256 hash of the public key, in hexadecimal. */
    public String fingerprint() {
        return fingerprint;
    }

    /**
     * Performs a TLS 1.3 handshake in which both ends show that they own their keys. Any key is accepted, so the caller
     * must check {@link #peerFingerprint} before it trusts the peer or sends a secret.
     */
    public SSLSocket handshake(Socket socket, boolean isClient) throws IOException {
        SSLSocket tls = (SSLSocket) context()
                .getSocketFactory()
                .createSocket(socket, socket.getInetAddress().getHostAddress(), socket.getPort(), true);
        tls.setUseClientMode(isClient);
        tls.setEnabledProtocols(new String[] {VERSION});
        tls.setNeedClientAuth(true);
        tls.startHandshake();
        return tls;
    }

    /** Returns the fingerprint of the key with which the peer completed the handshake. */
    public static String peerFingerprint(SSLSocket socket) throws IOException {
        try {
            return fingerprintOf(socket.getSession().getPeerCertificates()[0].getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns the public key and a signature of the message. */
    public byte[] sign(byte[] message) {
        try {
            Signature algorithm = Signature.getInstance(SIGNATURE_ALGORITHM);
            algorithm.initSign(credentials.key());
            algorithm.update(SIGNATURE_CONTEXT.getBytes(US_ASCII));
            algorithm.update(message);
            byte[] signature = algorithm.sign();
            byte[] key = credentials.certificate().getPublicKey().getEncoded();
            return ByteBuffer.allocate(Short.BYTES + key.length + signature.length)
                    .putShort((short) key.length)
                    .put(key)
                    .put(signature)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK cannot sign with the node's TLS key: " + e.getMessage(), e);
        }
    }

    /** Returns the fingerprint of the key that {@link #sign signed} the message, or nothing for any other input. */
    public static Optional<String> signerOf(byte[] message, byte[] signature) {
        try {
            ByteBuffer in = ByteBuffer.wrap(signature);
            byte[] encodedKey = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(encodedKey);
            PublicKey key = KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encodedKey));
            Signature algorithm = Signature.getInstance(SIGNATURE_ALGORITHM);
            algorithm.initVerify(key);
            algorithm.update(SIGNATURE_CONTEXT.getBytes(US_ASCII));
            algorithm.update(message);
            return algorithm.verify(signature, in.position(), in.remaining())
                    ? Optional.of(fingerprintOf(key))
                    : Optional.empty();
        } catch (GeneralSecurityException | BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    private static String fingerprintOf(PublicKey key) throws GeneralSecurityException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 0, FINGERPRINT_BYTES);
    }

    private synchronized SSLContext context() throws IOException {
        if (context == null) {
            try {
                SSLContext created = SSLContext.getInstance(VERSION);
                created.init(
                        new KeyManager[] {new SingleKeyManager(() -> credentials)},
                        new TrustManager[] {new AnyKey()},
                        null);
                // Unauthenticated peers must not be able to fill the heap with cached sessions.
                created.getServerSessionContext().setSessionCacheSize(1);
                created.getServerSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
                context = created;
            } catch (GeneralSecurityException e) {
                throw new IOException("the JDK does not offer " + VERSION, e);
            }
        }
        return context;
    }

    /** Leaves the decision to the caller of {@link #handshake}, which can then explain a rejection to the peer. */
    private static final class AnyKey implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
