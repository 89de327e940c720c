package carousel.satellite.link;

import carousel.api.config.ClusterConfiguration;
import carousel.tls.ClusterTls;
import carousel.tls.KeyFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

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

    private static final String JOIN_SECRET = CredentialKeys.SECRETFILE.name();
    private static final long HANDSHAKE_SECONDS = 5;

    private final Function<InetSocketAddress, SslHandler> handlers;
    private final boolean usesClusterKey;
    private final byte[] fingerprint;
    private final List<CertificateExpiry> expiries;

    /**
     * Derives the credentials from the cluster key. It generates a key pair, so it must not be called on the event
     * loop.
     *
     * @param clusterKey the content of the cluster's authkey
     */
    public LinkSecurity(byte[] clusterKey, Role role) throws GeneralSecurityException {
        this(clusterKey, role, true);
    }

    private LinkSecurity(byte[] secret, Role role, boolean isClusterKey) throws GeneralSecurityException {
        ClusterTls tls = new ClusterTls(secret, role.purpose, role.peer().purpose);
        handlers = satellite -> tls.newHandler(role == Role.PARENT, Handshakes.executor());
        usesClusterKey = isClusterKey;
        fingerprint = fingerprint(List.of(secret));
        expiries = List.of();
    }

    LinkSecurity(SslContext certified, List<byte[]> files, List<CertificateExpiry> expiries)
            throws GeneralSecurityException {
        handlers = satellite -> certified.newHandler(
                ByteBufAllocator.DEFAULT, satellite.getHostString(), satellite.getPort(), Handshakes.executor());
        usesClusterKey = false;
        fingerprint = fingerprint(files);
        this.expiries = List.copyOf(expiries);
    }

    private static byte[] fingerprint(List<byte[]> contents) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        contents.forEach(digest::update);
        return digest.digest();
    }

    /**
     * Uses the certificates or the join secret that the configuration names, or else the cluster key, even if the ring
     * is unencrypted. Reads files, so it must not be called on the event loop.
     */
    public static LinkSecurity of(ClusterConfiguration configuration, Role role)
            throws IOException, GeneralSecurityException {
        Map<String, String> keys = configuration.keys();
        String secret = keys.get(JOIN_SECRET);
        if (Certificates.areConfigured(keys)) {
            if (secret != null) {
                throw new IOException(JOIN_SECRET + " and certificates are both configured. Remove one of them.");
            }
            return Certificates.security(keys, role);
        }
        return secret == null
                ? new LinkSecurity(configuration.key().bytes(), role)
                : new LinkSecurity(KeyFiles.read(Path.of(secret)), role, false);
    }

    /** Returns whether peers authenticate with the cluster key, and so could also join the ring. */
    public boolean usesClusterKey() {
        return usesClusterKey;
    }

    /** Returns whether {@code other} was made from the same key, secret or certificates. */
    boolean hasSameCredentials(LinkSecurity other) {
        return usesClusterKey == other.usesClusterKey && MessageDigest.isEqual(fingerprint, other.fingerprint);
    }

    /** Returns the expiry of each certificate in this node's files. */
    public List<CertificateExpiry> expiries() {
        return expiries;
    }

    /** Creates the TLS handler for one connection to or from the satellite that listens on this address. */
    public SslHandler newHandler(InetSocketAddress satellite) {
        SslHandler handler = handlers.apply(satellite);
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.setCumulator(HeapCumulator.INSTANCE);
        return handler;
    }
}
