package carousel.common.certificate;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key pair of this process and a self-signed certificate. The certificate's common name is an HMAC of the public key,
 * which proves that its creator has the cluster key. The TLS handshake then proves that the peer has the private key.
 * No certificates need to be distributed or renewed, and the cluster key never crosses the network.
 */
public record Credentials(PrivateKey key, X509Certificate certificate) {
    private static final String CURVE = "secp256r1";
    private static final String NAME = "CN=";

    /**
     * Generates a key pair and its certificate.
     *
     * @param purpose included in the HMAC, so that the certificate is not valid for another purpose
     */
    public static Credentials generate(byte[] clusterKey, String purpose) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(CURVE));
        KeyPair pair = generator.generateKeyPair();
        byte[] algorithm = Der.sequence(Der.objectId(0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2)); // ecdsa-with-SHA256
        byte[] commonName = Der.objectId(0x55, 4, 3);
        byte[] name =
                Der.sequence(Der.set(Der.sequence(commonName, Der.text(proof(clusterKey, purpose, pair.getPublic())))));
        byte[] validity = Der.sequence(Der.time("20150331000000Z"), Der.time("99991231235959Z"));
        byte[] content = Der.sequence(
                Der.one(), algorithm, name, validity, name, pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(content);
        byte[] encoded = Der.sequence(content, algorithm, Der.bits(signature.sign()));
        return new Credentials(pair.getPrivate(), (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded)));
    }

    /** Returns whether a certificate was created with the cluster key and for this purpose. */
    public static boolean isAuthentic(byte[] clusterKey, String purpose, X509Certificate certificate)
            throws GeneralSecurityException {
        String expected = NAME + proof(clusterKey, purpose, certificate.getPublicKey());
        String name = certificate.getSubjectX500Principal().getName();
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), name.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the HMAC as 64 hexadecimal digits, which is the maximum length of a common name. */
    private static String proof(byte[] clusterKey, String purpose, PublicKey key) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(clusterKey, "HmacSHA256"));
        mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
        return HexFormat.of().formatHex(mac.doFinal(key.getEncoded()));
    }
}
