package carousel.satellite.link.pem;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads private keys in the formats PKCS #8, PKCS #1 and SEC 1. The JDK reads only the first. */
final class PrivateKeys {
    /** The label does not tell the format: cfssl writes PKCS #8 as {@code Ed25519 PRIVATE KEY}. */
    private static final Pattern BLOCK = Pattern.compile("(?s)-BEGIN ([\\w -]*)PRIVATE KEY-+(.*?)-+END ");

    /** The encoded identifiers of P-256, P-384 and P-521, which are the curves of TLS 1.3. */
    private static final Set<String> CURVES = Set.of("06082a8648ce3d030107", "06052b81040022", "06052b81040023");

    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    /** In DER, a first length byte with this bit counts the bytes of the length. */
    private static final int LONG_LENGTH = 0x80;

    private PrivateKeys() {}

    /**
     * Returns the encoding of the first private key in a PEM file. Ignores other content, such as EC parameters.
     *
     * @throws KeyException with a clause for the user if there is no such key, or if it is encrypted
     */
    static byte[] parse(byte[] pem) throws KeyException {
        Matcher block = BLOCK.matcher(new String(pem, StandardCharsets.US_ASCII));
        if (!block.find()) {
            throw new KeyException("it has no private key in PEM format");
        }
        if (block.group(1).contains("ENCRYPTED") || block.group(2).contains("ENCRYPTED")) {
            throw new KeyException("the key is encrypted. Remove its password with \"openssl pkey -in OLD -out NEW\"");
        }
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (IllegalArgumentException e) {
            throw new KeyException("the key is truncated or damaged", e);
        }
    }

    /** Returns whether TLS 1.3 can authenticate with such a key. */
    static boolean isSupported(PublicKey key) {
        if (!(key instanceof ECKey elliptic)) {
            return key instanceof RSAKey || key instanceof EdECKey;
        }
        try {
            AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
            curve.init(elliptic.getParams());
            return CURVES.contains(HexFormat.of().formatHex(curve.getEncoded()));
        } catch (GeneralSecurityException | IOException e) {
            return false;
        }
    }

    /**
     * Decodes the private key of a supported public key, or returns null if it is another key. TLS would notice a wrong
     * key only at the next handshake, when the previous credentials are gone.
     */
    static @Nullable PrivateKey decode(byte[] encoded, PublicKey publicKey) {
        for (byte[] pkcs8 : List.of(encoded, toPkcs8(encoded, publicKey))) {
            try {
                PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm())
                        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
                return isPair(key, publicKey) ? key : null;
            } catch (GeneralSecurityException _) {
                // The key has the other format, or another algorithm or curve.
            }
        }
        return null;
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey own && publicKey instanceof RSAKey certified) {
            return own.getModulus().equals(certified.getModulus());
        }
        Signature signature = Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : key.getAlgorithm());
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        return signature.verify(signed);
    }

    /** PKCS #8 is a key in an older format, preceded by the identifier of its algorithm (RFC 5208, 5). */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        return element(SEQUENCE, VERSION_0, algorithmOf(publicKey), element(OCTET_STRING, key));
    }

    /** Returns the first element of the public key's sequence (RFC 5280, 4.1). A supported one has a short length. */
    private static byte[] algorithmOf(PublicKey publicKey) {
        byte[] sequence = publicKey.getEncoded();
        int start = 2 + Math.max(0, Byte.toUnsignedInt(sequence[1]) - LONG_LENGTH);
        return Arrays.copyOfRange(sequence, start, start + 2 + Byte.toUnsignedInt(sequence[start + 1]));
    }

    private static byte[] element(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        int lengthBytes = Math.ceilDiv(BigInteger.valueOf(length).bitLength(), Byte.SIZE);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + lengthBytes);
        }
        for (int i = Math.max(1, lengthBytes) - 1; i >= 0; i--) {
            out.write(length >> (i * Byte.SIZE));
        }
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
