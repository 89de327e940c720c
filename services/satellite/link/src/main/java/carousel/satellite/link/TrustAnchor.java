package carousel.satellite.link;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A join secret or authority with which a peer may authenticate.
 *
 * @param fingerprint a hash of the secret, or of the authority's name and public key
 */
public record TrustAnchor(Kind kind, String fingerprint) {
    public enum Kind {
        JOIN_SECRET,
        AUTHORITY
    }

    /** Returns a number by which parents tell each other of this anchor. Unlike the fingerprint, it is no secret. */
    public long id() {
        byte[] name = ("carousel trust anchor " + fingerprint).getBytes(StandardCharsets.US_ASCII);
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    /** Omits the fingerprint, which would let a reader of the log test guesses of a secret. */
    @Override
    public String toString() {
        return kind.toString();
    }
}
