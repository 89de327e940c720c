package carousel.satellite.link.pem;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Checks a certificate against a host name that the JDK's own check rejects, although DNS and OpenSSL allow it. */
public final class HostNames {
    /** The type of a subject alternative name (RFC 5280, 4.2.1.6). */
    private static final Integer DNS_NAME = 2;

    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|(?<!\\\\),)CN=([\\w.*-]+)(?=,|$)");

    private HostNames() {}

    /** Returns whether a host needs {@link #check} instead of the JDK's check. */
    public static boolean isRejectedByJdk(String host) {
        return host.contains("_");
    }

    /** Checks that a certificate names a host. As in the JDK, its common name counts only if it has no DNS name. */
    public static void check(X509Certificate certificate, String host) throws CertificateException {
        Collection<List<?>> alternatives =
                Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        List<String> names = alternatives.stream()
                .filter(name -> DNS_NAME.equals(name.get(0)))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
        if (names.isEmpty()) {
            names = COMMON_NAME
                    .matcher(certificate.getSubjectX500Principal().getName())
                    .results()
                    .limit(1)
                    .map(name -> name.group(1))
                    .toList();
        }
        String exact = host.replaceFirst("\\.$", "");
        String wildcard = exact.replaceFirst("^[^.]+\\.", "*.");
        if (names.stream().noneMatch(name -> name.equalsIgnoreCase(exact) || name.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }
}
