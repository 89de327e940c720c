package carousel.satellite.link;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.ClusterSecret;
import carousel.common.certificate.KeyFiles;
import carousel.satellite.link.pem.Certificates;
import carousel.satellite.link.pem.HostNames;
import carousel.satellite.link.pem.OwnCertificate;
import carousel.tls.ClusterTls;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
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
        /** This end has other credentials now, or a new certificate of the authority. The connection should be replaced. */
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
    private final Map<TrustAnchor, TrustedPeers.Trust> anchors = new LinkedHashMap<>();
    private final List<CertificateExpiry> expiries = new ArrayList<>();

    private final TrustedPeers.Identity identity;
    private final SSLContext context;

    /**
     * Derives the credentials from a join secret. It generates a key pair, so it must not be called on the event loop.
     */
    public LinkSecurity(byte[] joinSecret, Role role) throws GeneralSecurityException {
        this.role = role;
        identity = new TrustedPeers.Identity(fingerprint(joinSecret), null);
        context = presenting(trust("the join secret", joinSecret));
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
        List<X509Certificate> authorities =
                keys.containsKey(AUTHORITY) || hasCertificate ? trustAuthorities(keys) : List.of();
        if (keys.containsKey(EXTRA_SECRET)) {
            trust("the extra secret " + keys.get(EXTRA_SECRET), readSecret(configuration, EXTRA_SECRET));
        }
        if (secretFile != null) {
            byte[] secret = readSecret(configuration, JOIN_SECRET);
            identity = new TrustedPeers.Identity(fingerprint(secret), null);
            context = presenting(trust(secretFile, secret));
        } else {
            byte[] certificatePem = Certificates.read(keys, OWN);
            byte[] keyPem = Certificates.read(keys, KEY);
            OwnCertificate own;
            try {
                own = OwnCertificate.of(certificatePem, keyPem);
            } catch (KeyException e) {
                throw unusable(keys, KEY, e);
            } catch (IllegalArgumentException | CertificateException e) {
                throw unusable(keys, OWN, e);
            }
            List<X509Certificate> chain = own.chainTo(authorities);
            identity = new TrustedPeers.Identity(
                    fingerprint(certificatePem, keyPem), CertificateExpiry.first(chain, "of this node"));
            context = presenting(own);
            expiries.addAll(0, expiriesOf(chain, keys.get(OWN)));
        }
    }

    private static IOException unusable(Map<String, String> keys, String key, Exception cause) {
        return new IOException(key + " " + keys.get(key) + " is unusable: " + cause.getMessage() + ".", cause);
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

    private List<X509Certificate> trustAuthorities(Map<String, String> keys)
            throws IOException, GeneralSecurityException {
        List<X509Certificate> authorities;
        try {
            authorities = Certificates.parseAuthorities(Certificates.read(keys, AUTHORITY));
        } catch (IllegalArgumentException | CertificateException e) {
            throw unusable(keys, AUTHORITY, e);
        }
        for (X509Certificate authority : authorities) {
            // An authority whose certificate is issued again for the same key stays the same.
            String fingerprint = fingerprint(
                    authority.getSubjectX500Principal().getEncoded(),
                    authority.getPublicKey().getEncoded());
            anchors.put(
                    new TrustAnchor(TrustAnchor.Kind.AUTHORITY, fingerprint),
                    new TrustedPeers.Trust(describe(authority), Certificates.trustManager(authority), authority));
        }
        expiries.addAll(expiriesOf(authorities, keys.get(AUTHORITY)));
        return authorities;
    }

    /** The old and the new authority often have one name, so this adds the start of OpenSSL's SHA-256 fingerprint. */
    private static String describe(X509Certificate authority) throws GeneralSecurityException {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(authority.getEncoded());
        return "a certificate of the authority \""
                + PeerText.printable(authority.getSubjectX500Principal().getName()) + "\" (SHA-256 "
                + HexFormat.ofDelimiter(":").withUpperCase().formatHex(hash, 0, Integer.BYTES) + ")";
    }

    private static List<CertificateExpiry> expiriesOf(List<X509Certificate> certificates, @Nullable String file) {
        return certificates.stream()
                .map(certificate -> CertificateExpiry.of(certificate, "in " + file))
                .toList();
    }

    /** Accepts the peers that have a secret, and returns the credentials with which this end can prove that it has. */
    private KeyManager trust(String description, byte[] secret) throws GeneralSecurityException {
        ClusterTls tls = new ClusterTls(secret, role.purpose, role.peer().purpose);
        anchors.put(
                new TrustAnchor(TrustAnchor.Kind.JOIN_SECRET, fingerprint(secret)),
                new TrustedPeers.Trust(description, tls.trustManager(), null));
        return tls.keyManager();
    }

    /** Uses the JDK directly, because Netty's context costs a small satellite several megabytes. */
    private SSLContext presenting(KeyManager own) throws GeneralSecurityException {
        SSLContext created = SSLContext.getInstance(VERSION);
        created.init(new KeyManager[] {own}, new TrustManager[] {new TrustedPeers(anchors, identity)}, null);
        created.getServerSessionContext().setSessionTimeout(NO_RESUMPTION_TIMEOUT_SECONDS);
        return created;
    }

    private static String fingerprint(byte[]... contents) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (byte[] content : contents) {
            digest.update(content);
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Returns the secrets and authorities with which peers may authenticate, each with its name for an administrator. */
    public Map<TrustAnchor, String> anchors() {
        Map<TrustAnchor, String> descriptions = new LinkedHashMap<>();
        anchors.forEach((anchor, trust) -> descriptions.put(anchor, trust.description()));
        return descriptions;
    }

    /** Returns whether this end presents the same credentials with {@code other}. */
    public boolean hasSameIdentity(LinkSecurity other) {
        return identity.fingerprint().equals(other.identity.fingerprint());
    }

    /** Returns whether {@code other} was made from the same secrets and certificates. */
    boolean hasSameCredentials(LinkSecurity other) {
        return hasSameIdentity(other) && anchors().equals(other.anchors()) && expiries.equals(other.expiries);
    }

    /** Judges a connection that may have been made with earlier credentials. An unfinished handshake is withdrawn. */
    public Standing standing(LinkChannel link) {
        TrustedPeers.Authentication proof = link.authentication();
        TrustedPeers.Trust trust = proof == null ? null : anchors.get(proof.peer());
        if (proof == null || trust == null) {
            return Standing.WITHDRAWN;
        }
        // A connection ends with the certificate of the authority that it was made with.
        return identity.fingerprint().equals(proof.identity().fingerprint())
                        && Objects.equals(trust.authority(), proof.trust().authority())
                ? Standing.CURRENT
                : Standing.OUTDATED;
    }

    /** Returns the expiry of each certificate in this node's files. */
    public List<CertificateExpiry> expiries() {
        return List.copyOf(expiries);
    }

    /** Creates the TLS handler for one connection to or from the satellite that listens on this address. */
    public SslHandler newHandler(InetSocketAddress satellite) {
        SSLEngine engine = context.createSSLEngine(satellite.getHostString(), satellite.getPort());
        engine.setUseClientMode(role == Role.PARENT);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {VERSION});
        if (role == Role.SATELLITE) {
            parameters.setNeedClientAuth(true);
        } else if (!HostNames.isRejectedByJdk(satellite.getHostString())) {
            // A certificate must name the satellite's address, so that one satellite cannot impersonate another.
            // Without this setting, TrustedPeers checks the name.
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setSSLParameters(parameters);
        SslHandler handler = new SslHandler(engine, false, Handshakes.executor());
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.setCumulator(HeapCumulator.INSTANCE);
        return handler;
    }
}
