package carousel.api.crypto;

import java.io.IOException;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The cluster key as it was when the configuration was read, or the reason why there is none. It comes from
 * {@code totem.keyfile}, {@code totem.key} or {@code /etc/corosync/authkey}, in that order. Immutable.
 */
public final class ClusterSecret {
    /** Represents a configuration that specifies no key. */
    public static final ClusterSecret NONE = missing("The configuration has no cluster key.");

    private final byte @Nullable [] key;
    private final String problem;

    private ClusterSecret(byte @Nullable [] key, String problem) {
        this.key = key;
        this.problem = problem;
    }

    /** Wraps a copy of the key. */
    public static ClusterSecret of(byte[] key) {
        return new ClusterSecret(key.clone(), "");
    }

    /**
     * Returns an instance that represents a key that could not be read.
     *
     * @param problem an error message that names the cause and the remedy
     */
    public static ClusterSecret missing(String problem) {
        return new ClusterSecret(null, problem);
    }

    /** Returns whether there is a key. */
    public boolean isPresent() {
        return key != null;
    }

    /** Returns why there is no key, or an empty string if there is one. */
    public String problem() {
        return problem;
    }

    /**
     * Returns a copy of the key. Does no I/O.
     *
     * @throws IOException if the key could not be read; the message is {@link #problem}
     */
    public byte[] bytes() throws IOException {
        if (key == null) {
            throw new IOException(problem);
        }
        return key.clone();
    }

    /** Compares the key bytes. Two instances without a key are equal, even if their problems differ. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterSecret that && MessageDigest.isEqual(key, that.key);
    }

    /** Returns a hash of the key's length only, because hash codes can appear in output and must not leak the key. */
    @Override
    public int hashCode() {
        return key == null ? 0 : key.length;
    }

    /** Returns a description with the key's length, but never the key itself. */
    @Override
    public String toString() {
        return key == null ? "no key" : "key of " + key.length + " bytes";
    }
}
