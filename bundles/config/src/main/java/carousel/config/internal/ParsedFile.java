package carousel.config.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ConfigurationException;
import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.config.internal.check.CryptoConfiguration;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a parsed file. Validation repeats until all host names are resolved, and each pass must see the same
 * configuration keys and the same cluster key.
 */
final class ParsedFile {
    private final Path file;
    private final ConfigurationKeys keys;
    private final Problems problems;
    private final boolean structureIntact;
    private final Problems cryptoProblems;
    private final @Nullable CryptoSettings crypto;
    private final ClusterSecret key;
    private final @Nullable String leaseReason;

    /**
     * @param problems the problems that the parser found
     * @param structureIntact false if a syntax error may have put keys into the wrong section
     * @param authkey the key file to use if the configuration names none
     */
    ParsedFile(
            Path file,
            ConfigurationKeys keys,
            Problems problems,
            boolean structureIntact,
            Path authkey,
            boolean isEmbedded) {
        this.file = file;
        this.keys = keys;
        this.problems = problems;
        this.structureIntact = structureIntact;
        leaseReason = LeaseReason.find(file, keys, isEmbedded);
        cryptoProblems = new Problems(file.toString());
        crypto = structureIntact ? CryptoConfiguration.read(keys, authkey, cryptoProblems) : null;
        key = crypto == null
                ? CryptoConfiguration.optionalKey(keys, authkey, cryptoProblems)
                : ClusterSecret.of(crypto.key());
    }

    /** Returns the cluster key. It is read even if the ring is unencrypted, for TLS links and satellites. */
    ClusterSecret key() {
        return key;
    }

    /** Returns why the node has the lease by default, or null if it does not. */
    @Nullable
    CmapValue leaseReason() {
        return leaseReason == null ? null : CmapValue.of(leaseReason);
    }

    Path file() {
        return file;
    }

    /** Returns a copy of the keys, which the caller may modify. */
    ConfigurationKeys keys() {
        return keys.copy();
    }

    /**
     * Returns a copy of the parser's problems, to which the caller can add.
     *
     * @throws ConfigurationException if the structure is broken, because validating the keys would report false errors
     */
    Problems problems() throws ConfigurationException {
        if (!structureIntact) {
            problems.throwIfAny();
        }
        Problems copy = new Problems(file.toString());
        copy.addAll(problems);
        return copy;
    }

    /** Returns the crypto settings, or null if traffic is unencrypted or the settings are invalid. */
    @Nullable
    CryptoSettings crypto() {
        return crypto;
    }

    /** Returns the crypto settings like {@link #crypto()}, and adds their problems to the target. */
    @Nullable
    CryptoSettings crypto(Problems target) {
        target.addAll(cryptoProblems);
        return crypto;
    }
}
