package carousel.satellite.link;

import carousel.api.internal.CertificateValidity;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The end of a certificate's validity.
 *
 * @param certificate names the certificate in messages
 */
public record CertificateExpiry(String certificate, CertificateValidity validity) {
    /** How often a warning about a certificate is repeated. */
    public static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    static CertificateExpiry of(X509Certificate certificate, String origin) {
        return new CertificateExpiry(
                "\"" + PeerText.printable(certificate.getSubjectX500Principal().getName()) + "\" " + origin,
                CertificateValidity.of(certificate));
    }

    /** Returns the certificate that expires first. There must be one. */
    static CertificateExpiry first(List<X509Certificate> certificates, String origin) {
        return of(Collections.min(certificates, Comparator.comparing(X509Certificate::getNotAfter)), origin);
    }

    public Instant notAfter() {
        return validity.expiry();
    }

    /** Returns whether the certificate is no longer valid. */
    public boolean hasPassed(Instant now) {
        return now.isAfter(notAfter());
    }

    /** Returns whether the certificate expires soon or has expired. */
    public boolean isNear(Instant now) {
        return validity.needsRenewal(now);
    }

    /** Returns text for a log message: when the certificate expires, and how to replace it. */
    public String describe(Instant now) {
        return "the certificate " + certificate + (hasPassed(now) ? " expired at " : " expires at ") + notAfter()
                + "; replace it and reload the configuration";
    }
}
