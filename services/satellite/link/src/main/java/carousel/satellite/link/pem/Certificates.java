package carousel.satellite.link.pem;

import carousel.api.os.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Reads the PEM files of certificates and authorities. */
public final class Certificates {
    /** Orders the issues of one certificate. The greatest is valid now, and expires last. */
    static final Comparator<X509Certificate> BY_USEFULNESS =
            Comparator.comparing(Certificates::isValid).thenComparing(X509Certificate::getNotAfter);

    private static final Pattern PEM_CERTIFICATE = Pattern.compile("-BEGIN [A-Z0-9 ]*CERTIFICATE-+([^-]+)-");
    private static final int MAX_FILE_BYTES = 1 << 20;

    private Certificates() {}

    /** Returns the certificates in a PEM file. Ignores other content such as a private key. */
    static List<X509Certificate> parse(byte[] pem) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher blocks = PEM_CERTIFICATE.matcher(new String(pem, StandardCharsets.US_ASCII));
        while (blocks.find()) {
            byte[] der = Base64.getMimeDecoder().decode(blocks.group(1));
            certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("it has no certificate in PEM format");
        }
        return certificates;
    }

    /** Returns the authorities in a PEM file. Of several certificates with one name and key, it keeps the best. */
    public static List<X509Certificate> parseAuthorities(byte[] pem) throws CertificateException {
        Map<List<Object>, X509Certificate> best = new LinkedHashMap<>();
        for (X509Certificate authority : parse(pem)) {
            best.merge(
                    List.of(authority.getSubjectX500Principal(), authority.getPublicKey()),
                    authority,
                    BinaryOperator.maxBy(BY_USEFULNESS));
        }
        return List.copyOf(best.values());
    }

    /**
     * Returns a certificate, followed by the intermediate certificates on which it depends.
     *
     * @param candidates any certificates, in any order
     * @param authorities the chain ends before one of these, or else before a self-signed certificate
     */
    public static List<X509Certificate> chain(
            X509Certificate first, List<X509Certificate> candidates, List<X509Certificate> authorities) {
        List<X509Certificate> chain = new ArrayList<>(List.of(first));
        while (true) {
            X509Certificate last = chain.getLast();
            Optional<X509Certificate> issuer = candidates.stream()
                    .filter(each -> !chain.contains(each) && hasIssued(each, last) && !hasIssued(each, each))
                    .max(BY_USEFULNESS);
            if (issuer.isEmpty() || authorities.stream().anyMatch(authority -> hasIssued(authority, last))) {
                return chain;
            }
            chain.add(issuer.get());
        }
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns whether the present time is between a certificate's dates. */
    public static boolean isValid(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Returns the check for the certificates of one authority. */
    public static X509TrustManager trustManager(X509Certificate authority)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry("authority", authority);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    /**
     * Reads the file that a key of the configuration names.
     *
     * @throws IOException with a message for the user if the key or the file is missing
     */
    public static byte[] read(Map<String, String> keys, String name) throws IOException {
        String file = keys.get(name);
        if (file == null) {
            throw new IOException(name + " is missing: certfile, keyfile and cafile must all be set.");
        }
        byte[] content;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            content = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException e) {
            throw new IOException(name + " " + file + " cannot be read (" + FileErrors.reason(e) + ").", e);
        }
        if (content.length > MAX_FILE_BYTES) {
            throw new IOException(name + " " + file + " is longer than " + MAX_FILE_BYTES + " bytes.");
        }
        return content;
    }
}
