package carousel.satellite.link;

import carousel.api.satellite.SatelliteOverview;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The end of a certificate's validity.
 *
 * @param certificate names the certificate in messages
 */
public record CertificateExpiry(String certificate, Instant notAfter) {
    /** How often a warning about a certificate is repeated. */
    public static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    static CertificateExpiry of(X509Certificate certificate, String origin) {
        return new CertificateExpiry(
                "\"" + PeerText.printable(certificate.getSubjectX500Principal().getName()) + "\" " + origin,
                certificate.getNotAfter().toInstant());
    }

    /** Returns the certificate of either end that expires first, or null if the session has none. */
    static @Nullable CertificateExpiry first(SSLSession session) throws SSLPeerUnverifiedException {
        List<CertificateExpiry> all = new ArrayList<>();
        addAll(all, session.getPeerCertificates(), "of the peer");
        addAll(all, session.getLocalCertificates(), "of this node");
        return earliest(all);
    }

    /** Returns the peer's certificate that expires first, or null if it has none. */
    static @Nullable CertificateExpiry firstOfPeer(SSLSession session) throws SSLPeerUnverifiedException {
        List<CertificateExpiry> all = new ArrayList<>();
        addAll(all, session.getPeerCertificates(), "of the peer");
        return earliest(all);
    }

    private static @Nullable CertificateExpiry earliest(List<CertificateExpiry> all) {
        return all.stream()
                .min(Comparator.comparing(CertificateExpiry::notAfter))
                .orElse(null);
    }

    private static void addAll(List<CertificateExpiry> all, Certificate @Nullable [] chain, String origin) {
        if (chain != null) {
            for (Certificate certificate : chain) {
                if (certificate instanceof X509Certificate x509) {
                    all.add(of(x509, origin));
                }
            }
        }
    }

    /** Returns whether the certificate is no longer valid. */
    public boolean hasPassed(Instant now) {
        return now.isAfter(notAfter);
    }

    /** Returns whether the certificate expires within 30 days or has expired. */
    public boolean isNear(Instant now) {
        return hasPassed(now.plus(SatelliteOverview.CERTIFICATE_WARNING_PERIOD));
    }

    /** Returns text for a log message: when the certificate expires, and how to replace it. */
    public String describe(Instant now) {
        return "the certificate " + certificate + (hasPassed(now) ? " expired at " : " expires at ") + notAfter
                + "; replace it and reload the configuration";
    }
}
