package carousel.satellite.link;

import carousel.api.os.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Reads the PEM files of certificates and authorities. */
final class Certificates {
    private static final Pattern PEM_CERTIFICATE = Pattern.compile("-BEGIN [A-Z0-9 ]*CERTIFICATE-+([^-]+)-");
    private static final Pattern PEM_KEY = Pattern.compile("-BEGIN [A-Z0-9 ]*PRIVATE KEY-+([^-]+)-");
    private static final int MAX_FILE_BYTES = 1 << 20;

    private Certificates() {}

    /** Returns the certificates in a PEM file. Like Netty, ignores other content such as a private key. */
    static List<X509Certificate> parse(byte[] pem) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher blocks = PEM_CERTIFICATE.matcher(new String(pem, StandardCharsets.US_ASCII));
        while (blocks.find()) {
            byte[] der = Base64.getMimeDecoder().decode(blocks.group(1));
            certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("found no certificate");
        }
        return certificates;
    }

    /**
     * Returns whether a PEM file has the private key of a certificate. TLS would notice a wrong key only at the next
     * handshake, when the previous credentials are gone.
     */
    static boolean isKeyOf(X509Certificate certificate, byte[] pem) throws GeneralSecurityException {
        Matcher block = PEM_KEY.matcher(new String(pem, StandardCharsets.US_ASCII));
        if (!block.find()) {
            throw new CertificateException("found no private key");
        }
        PublicKey publicKey = certificate.getPublicKey();
        PKCS8EncodedKeySpec encoded =
                new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(block.group(1)));
        try {
            PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(encoded);
            if (key instanceof RSAKey own && publicKey instanceof RSAKey certified) {
                return own.getModulus().equals(certified.getModulus());
            }
            Signature signature = Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : key.getAlgorithm());
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (InvalidKeySpecException | InvalidKeyException | SignatureException e) {
            return false; // The key has another algorithm or curve.
        }
    }

    /** Returns the check for the certificates of one authority. */
    static X509TrustManager trustManager(X509Certificate authority) throws GeneralSecurityException, IOException {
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
    static byte[] read(Map<String, String> keys, String name) throws IOException {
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
