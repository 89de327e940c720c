package carousel.satellite.link;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.Arrays;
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
     * @param identity the fingerprint of the credentials that this end presented
     */
    record Authentication(TrustAnchor peer, String identity) {}

    private interface Check {
        void run(X509TrustManager manager) throws CertificateException;
    }

    private static final String SESSION_KEY = "carousel.satellite.authentication";

    private final Map<TrustAnchor, X509TrustManager> anchors;
    private final String identity;

    /** @param anchors the checks, in the order in which their errors are most helpful */
    TrustedPeers(Map<TrustAnchor, X509TrustManager> anchors, String identity) {
        this.anchors = anchors;
        this.identity = identity;
    }

    static @Nullable Authentication of(SSLSession session) {
        return session.getValue(SESSION_KEY) instanceof Authentication found ? found : null;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAll(engine, manager -> {
            if (manager instanceof X509ExtendedTrustManager authority) {
                authority.checkClientTrusted(chain, type, engine);
            } else {
                manager.checkClientTrusted(chain, type);
            }
        });
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAll(engine, manager -> {
            if (manager instanceof X509ExtendedTrustManager authority) {
                authority.checkServerTrusted(chain, type, engine); // this also checks the satellite's address
            } else {
                manager.checkServerTrusted(chain, type);
            }
        });
    }

    private void checkAll(SSLEngine engine, Check check) throws CertificateException {
        CertificateException failure = null;
        for (Map.Entry<TrustAnchor, X509TrustManager> anchor : anchors.entrySet()) {
            try {
                check.run(anchor.getValue());
                engine.getHandshakeSession().putValue(SESSION_KEY, new Authentication(anchor.getKey(), identity));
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

    private static boolean hasOtherIssuer(CertificateException failure) {
        return failure.getCause() instanceof CertPathBuilderException
                || (failure.getCause() instanceof CertPathValidatorException invalid
                        && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return anchors.values().stream()
                .flatMap(manager -> Arrays.stream(manager.getAcceptedIssuers()))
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
