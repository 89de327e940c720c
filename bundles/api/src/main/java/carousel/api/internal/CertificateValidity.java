package carousel.api.internal;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The dates of a certificate, which decide when the node warns about it.
 *
 * @param start {@link Instant#EPOCH} if it is unknown
 */
public record CertificateValidity(Instant start, Instant expiry) {
    /** Automatic renewal usually happens after two thirds of the lifetime, and should come before the warning. */
    private static final int LIFETIME_PER_WARNING_PERIOD = 4;

    public static CertificateValidity of(X509Certificate certificate) {
        return new CertificateValidity(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public static CertificateValidity of(SatelliteOverview.Certificate certificate) {
        return new CertificateValidity(certificate.start(), certificate.expiry());
    }

    /** Returns the dates of a satellite's certificate, or null if it has none or they are unknown. */
    public static @Nullable CertificateValidity of(SatelliteStatus satellite) {
        Instant expiry = satellite.certificateExpiry();
        return expiry == null ? null : new CertificateValidity(satellite.certificateStart(), expiry);
    }

    /** Returns the start and the expiry as a service with the property {@code carousel.certificates} supplies them. */
    public Map.Entry<Instant, Instant> toEntry() {
        return Map.entry(start, expiry);
    }

    /** Returns the start of the last quarter of the lifetime, or the time 30 days before the expiry if that is later. */
    public Instant warningTime() {
        Duration quarter = Duration.between(start, expiry).dividedBy(LIFETIME_PER_WARNING_PERIOD);
        return expiry.minus(Collections.min(List.of(quarter, SatelliteOverview.CERTIFICATE_WARNING_PERIOD)));
    }

    /** Returns whether the certificate expires soon or has expired. */
    public boolean needsRenewal(Instant now) {
        return !now.isBefore(warningTime());
    }
}
