package carousel.satellite.link;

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

    /** Omits the fingerprint, which would let a reader of the log test guesses of a secret. */
    @Override
    public String toString() {
        return kind.toString();
    }
}
