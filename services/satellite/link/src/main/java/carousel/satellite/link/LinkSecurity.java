package carousel.satellite.link;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.ClusterSecret;
import carousel.tls.ClusterTls;
import carousel.tls.KeyFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS between a parent and a satellite of the same cluster. */
public final class LinkSecurity {
    /** The two ends of a connection. One cannot impersonate the other. */
    public enum Role {
        /** The end that connects. */
        PARENT("carousel parent"),
        /** The end that listens. */
        SATELLITE("carousel satellite");

        private final String purpose;

        Role(String purpose) {
            this.purpose = purpose;
        }

        private Role peer() {
            return this == PARENT ? SATELLITE : PARENT;
        }
    }

    /** How the credentials of an open connection relate to the current ones. */
    public enum Standing {
        CURRENT,
        /** This end has other credentials now. The connection should be replaced. */
        OUTDATED,
        /** The peer's secret or authority is no longer trusted. The connection must be closed. */
        WITHDRAWN
    }

    private static final String JOIN_SECRET = CredentialKeys.SECRETFILE.name();
    private static final String EXTRA_SECRET = CredentialKeys.EXTRA_SECRETFILE.name();
    private static final String OWN = CredentialKeys.CERTFILE.name();
    private static final String KEY = CredentialKeys.KEYFILE.name();
    private static final String AUTHORITY = CredentialKeys.CAFILE.name();
    private static final String VERSION = "TLSv1.3";
    private static final long HANDSHAKE_SECONDS = 5;

    /**
     * A session timeout that disables TLS session resumption, because the JDK issues no session tickets for a timeout
     * above seven days. Resumption would skip the check of the peer's certificate.
     */
    private static final int NO_RESUMPTION_TIMEOUT_SECONDS = 8 * 24 * 60 * 60;

    private final Role role;
    private final Map<TrustAnchor, X509TrustManager> anchors = new LinkedHashMap<>();
    private final List<CertificateExpiry> expiries = new ArrayList<>();

    /** The fingerprint of the credentials that this end presents. */
    private final String identity;

    private final Function<InetSocketAddress, SSLEngine> engines;

    /**
     * Derives the credentials from a join secret. It generates a key pair, so it must not be called on the event loop.
     */
    public LinkSecurity(byte[] joinSecret, Role role) throws GeneralSecurityException {
        this.role = role;
        identity = fingerprint(joinSecret);
        engines = presenting(trust(joinSecret));
    }

    private LinkSecurity(ClusterConfiguration configuration, Role role) throws IOException, GeneralSecurityException {
        this.role = role;
        Map<String, String> keys = configuration.keys();
        String secretFile = keys.get(JOIN_SECRET);
        boolean hasCertificate = keys.containsKey(OWN) || keys.containsKey(KEY);
        if (secretFile != null && hasCertificate) {
            throw new IOException(JOIN_SECRET + " and certificates are both configured. Remove one of them, or name the"
                    + " secret as " + EXTRA_SECRET + " during a rotation.");
        }
        if (secretFile == null && !hasCertificate) {
            throw new IOException(
                    "The section satellites has neither secretfile nor certfile, and satellites do not use"
                            + " the cluster key. Name a join secret as secretfile, or set certfile, keyfile and cafile.");
        }
        try {
            if (keys.containsKey(AUTHORITY) || hasCertificate) {
                trustAuthorities(keys);
            }
            if (keys.containsKey(EXTRA_SECRET)) {
                trust(readSecret(configuration, EXTRA_SECRET));
            }
            if (secretFile != null) {
                byte[] secret = readSecret(configuration, JOIN_SECRET);
                identity = fingerprint(secret);
                engines = presenting(trust(secret));
            } else {
                byte[] own = Certificates.read(keys, OWN);
                byte[] key = Certificates.read(keys, KEY);
                identity = fingerprint(own, key);
                engines = presenting(new ByteArrayInputStream(own), new ByteArrayInputStream(key));
                List<X509Certificate> chain = Certificates.parse(own);
                if (!Certificates.isKeyOf(chain.get(0), key)) {
                    throw new IOException("The key in " + keys.get(KEY)
                            + " does not belong to the first certificate in " + keys.get(OWN) + ".");
                }
                expiries.addAll(0, expiriesOf(chain, keys.get(OWN)));
            }
        } catch (IllegalArgumentException | CertificateException e) {
            String expected = hasCertificate
                    ? keys.get(OWN) + " and " + keys.get(AUTHORITY) + ", and an unencrypted PKCS #8 key in "
                            + keys.get(KEY) + ", all"
                    : keys.get(AUTHORITY) + ",";
            throw new IOException(
                    "Expected certificates in " + expected + " in PEM format (ASCII): " + e.getMessage(), e);
        }
    }

    /**
     * Uses the certificates or the join secret that the configuration names. Reads files, so it must not be called on
     * the event loop.
     *
     * @throws IOException with a message for the user if a file is missing or invalid
     */
    public static LinkSecurity of(ClusterConfiguration configuration, Role role)
            throws IOException, GeneralSecurityException {
        return new LinkSecurity(configuration, role);
    }

    private byte[] readSecret(ClusterConfiguration configuration, String key) throws IOException {
        Path file = Path.of(Objects.requireNonNull(configuration.keys().get(key)));
        byte[] secret = KeyFiles.read(file);
        // Only a parent knows the ring's key. A satellite may keep its join secret at the default path of that key.
        if (role == Role.PARENT && configuration.key().equals(ClusterSecret.of(secret))) {
            throw new IOException(key + " " + file + " contains the cluster key, with which a satellite could join the"
                    + " ring. Create a separate join secret.");
        }
        return secret;
    }

    private void trustAuthorities(Map<String, String> keys) throws IOException, GeneralSecurityException {
        List<X509Certificate> authorities = Certificates.parse(Certificates.read(keys, AUTHORITY));
        for (X509Certificate authority : authorities) {
            // An authority whose certificate is issued again for the same key stays the same.
            String fingerprint = fingerprint(
                    authority.getSubjectX500Principal().getEncoded(),
                    authority.getPublicKey().getEncoded());
            anchors.put(new TrustAnchor(TrustAnchor.Kind.AUTHORITY, fingerprint), Certificates.trustManager(authority));
        }
        expiries.addAll(expiriesOf(authorities, keys.get(AUTHORITY)));
    }

    private static List<CertificateExpiry> expiriesOf(List<X509Certificate> certificates, @Nullable String file) {
        return certificates.stream()
                .map(certificate -> CertificateExpiry.of(certificate, "in " + file))
                .toList();
    }

    /** Accepts the peers that have a secret, and returns the credentials with which this end can prove that it has. */
    private KeyManager trust(byte[] secret) throws GeneralSecurityException {
        ClusterTls tls = new ClusterTls(secret, role.purpose, role.peer().purpose);
        anchors.put(new TrustAnchor(TrustAnchor.Kind.JOIN_SECRET, fingerprint(secret)), tls.trustManager());
        return tls.keyManager();
    }

    /** Uses the JDK directly, because Netty's context costs a small satellite several megabytes. */
    private Function<InetSocketAddress, SSLEngine> presenting(KeyManager own) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance(VERSION);
        context.init(new KeyManager[] {own}, new TrustManager[] {new TrustedPeers(anchors, identity)}, null);
        context.getServerSessionContext().setSessionTimeout(NO_RESUMPTION_TIMEOUT_SECONDS);
        return satellite -> context.createSSLEngine(satellite.getHostString(), satellite.getPort());
    }

    private Function<InetSocketAddress, SSLEngine> presenting(InputStream certificate, InputStream key)
            throws SSLException {
        SslContextBuilder builder = role == Role.PARENT
                ? SslContextBuilder.forClient().keyManager(certificate, key)
                : SslContextBuilder.forServer(certificate, key).sessionTimeout(NO_RESUMPTION_TIMEOUT_SECONDS);
        SslContext context = builder.trustManager(new TrustedPeers(anchors, identity))
                .sslProvider(SslProvider.JDK)
                .build();
        return satellite -> context.newEngine(ByteBufAllocator.DEFAULT, satellite.getHostString(), satellite.getPort());
    }

    private static String fingerprint(byte[]... contents) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (byte[] content : contents) {
            digest.update(content);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Returns the secrets and authorities with which peers may authenticate. */
    public Set<TrustAnchor> anchors() {
        return Set.copyOf(anchors.keySet());
    }

    /** Returns whether this end presents the same credentials with {@code other}. */
    public boolean hasSameIdentity(LinkSecurity other) {
        return identity.equals(other.identity);
    }

    /** Returns whether {@code other} was made from the same secrets and certificates. */
    boolean hasSameCredentials(LinkSecurity other) {
        return hasSameIdentity(other) && anchors().equals(other.anchors()) && expiries.equals(other.expiries);
    }

    /** Judges a connection that may have been made with earlier credentials. An unfinished handshake is withdrawn. */
    public Standing standing(LinkChannel link) {
        TrustedPeers.Authentication proof = link.authentication();
        if (proof == null || !anchors.containsKey(proof.peer())) {
            return Standing.WITHDRAWN;
        }
        return identity.equals(proof.identity()) ? Standing.CURRENT : Standing.OUTDATED;
    }

    /** Returns the expiry of each certificate in this node's files. */
    public List<CertificateExpiry> expiries() {
        return List.copyOf(expiries);
    }

    /** Creates the TLS handler for one connection to or from the satellite that listens on this address. */
    public SslHandler newHandler(InetSocketAddress satellite) {
        SSLEngine engine = engines.apply(satellite);
        engine.setUseClientMode(role == Role.PARENT);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {VERSION});
        if (role == Role.PARENT) {
            // A certificate must name the satellite's address, so that one satellite cannot impersonate another.
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        } else {
            parameters.setNeedClientAuth(true);
        }
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine, false, Handshakes.executor());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.setCumulator(HeapCumulator.INSTANCE);
        return handler;
    }
}
