package carousel.satellite.link;

import carousel.api.internal.CertificateValidity;
import carousel.satellite.link.pem.Certificates;
import carousel.satellite.link.pem.HostNames;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a peer that any of several anchors accepts, and records that anchor in the TLS session. A reload can then tell
 * which connections have lost their trust. Thread-safe.
 */
final class TrustedPeers extends X509ExtendedTrustManager {
    /**
     * How both ends of a connection authenticated.
     *
     * @param trust the check that the peer has passed
     * @param peerExpiry the peer's certificate that expires first; null with a join secret
     */
    record Authentication(
            TrustAnchor peer, Trust trust, @Nullable CertificateExpiry peerExpiry, Identity identity) {}

    /**
     * The check of the peers of one anchor.
     *
     * @param description names the anchor for an administrator
     * @param authority null for a join secret
     */
    record Trust(
            String description,
            X509TrustManager manager,
            @Nullable X509Certificate authority) {}

    /**
     * The credentials that this end presents.
     *
     * @param expiry the certificate that expires first; null with a join secret
     */
    record Identity(String fingerprint, @Nullable CertificateExpiry expiry) {}

    private interface Check {
        void run(X509TrustManager manager) throws CertificateException;
    }

    private static final String SESSION_KEY = "carousel.satellite.authentication";

    private final Map<TrustAnchor, Trust> anchors;
    private final Identity identity;

    /** @param anchors the checks, in the order in which their errors are most helpful */
    TrustedPeers(Map<TrustAnchor, Trust> anchors, Identity identity) {
        this.anchors = anchors;
        this.identity = identity;
    }

    static @Nullable Authentication of(SSLSession session) {
        return session.getValue(SESSION_KEY) instanceof Authentication found ? found : null;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAll(chain, engine, manager -> {
            if (manager instanceof X509ExtendedTrustManager authority) {
                authority.checkClientTrusted(chain, type, engine);
            } else {
                manager.checkClientTrusted(chain, type);
            }
        });
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAll(chain, engine, manager -> {
            if (manager instanceof X509ExtendedTrustManager authority) {
                authority.checkServerTrusted(chain, type, engine); // this also checks the satellite's address
                if (engine.getSSLParameters().getEndpointIdentificationAlgorithm() == null) {
                    HostNames.check(chain[0], engine.getPeerHost());
                }
            } else {
                manager.checkServerTrusted(chain, type);
            }
        });
    }

    private void checkAll(X509Certificate[] chain, SSLEngine engine, Check check) throws CertificateException {
        CertificateException failure = null;
        for (Map.Entry<TrustAnchor, Trust> anchor : anchors.entrySet()) {
            try {
                Trust trust = anchor.getValue();
                check.run(trust.manager());
                X509Certificate authority = trust.authority();
                CertificateExpiry expiry = authority == null ? null : checkDates(chain, authority);
                engine.getHandshakeSession()
                        .putValue(SESSION_KEY, new Authentication(anchor.getKey(), trust, expiry, identity));
                return;
            } catch (CertificateException e) {
                // The error of the authority that has issued the certificate is the informative one.
                boolean isIssuer = anchor.getKey().kind() == TrustAnchor.Kind.AUTHORITY && !hasOtherIssuer(e);
                if (failure == null || isIssuer) {
                    failure = anchor.getKey().kind() == TrustAnchor.Kind.AUTHORITY
                            ? e
                            : new CertificateException("the peer does not have the join secret");
                }
            }
        }
        throw failure == null ? new CertificateException("no authority is configured") : failure;
    }

    /** Checks the authority's dates, which the JDK ignores, and returns the peer's certificate that expires first. */
    private static CertificateExpiry checkDates(X509Certificate[] chain, X509Certificate authority)
            throws CertificateException {
        if (!Certificates.isValid(authority)) {
            CertificateValidity dates = CertificateValidity.of(authority);
            throw new CertificateException(
                    "the authority \"" + authority.getSubjectX500Principal().getName() + "\" in cafile "
                            + (Instant.now().isBefore(dates.start())
                                    ? "is not valid before " + dates.start()
                                    : "expired at " + dates.expiry()));
        }
        return CertificateExpiry.first(Certificates.chain(chain[0], List.of(chain), List.of(authority)), "of the peer");
    }

    private static boolean hasOtherIssuer(CertificateException failure) {
        return failure.getCause() instanceof CertPathBuilderException
                || (failure.getCause() instanceof CertPathValidatorException invalid
                        && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return anchors.values().stream()
                .flatMap(trust -> Arrays.stream(trust.manager().getAcceptedIssuers()))
                .toArray(X509Certificate[]::new);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("satellite connections require an SSLEngine");
    }
}
