package carousel.config.internal;

import carousel.api.config.ConfigurationException;
import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.config.internal.check.CryptoConfiguration;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file as it was when it was read. It may be checked several times, until all of its host names are known: each time it has the same
 * keys, and seals packets by the same key.
 */
final class ParsedFile {
    private final Path file;
    private final ConfigurationKeys keys;
    private final Problems problems;
    private final boolean structureIntact;
    private final Problems cryptoProblems;
    private final @Nullable CryptoSettings crypto;
    private final ClusterSecret key;

    /**
     * @param problems what was found while its lines were read
     * @param structureIntact false when keys may have gone to the wrong section
     * @param authkey the key file when the configuration names none
     */
    ParsedFile(Path file, ConfigurationKeys keys, Problems problems, boolean structureIntact, Path authkey) {
        this.file = file;
        this.keys = keys;
        this.problems = problems;
        this.structureIntact = structureIntact;
        cryptoProblems = new Problems(file.toString());
        crypto = structureIntact ? CryptoConfiguration.read(keys, authkey, cryptoProblems) : null;
        key = crypto == null ? CryptoConfiguration.optionalKey(keys, authkey) : ClusterSecret.of(crypto.key());
    }

    /** Returns the cluster key, which is also read for an unencrypted ring. */
    ClusterSecret key() {
        return key;
    }

    Path file() {
        return file;
    }

    /** Its keys, to be changed. */
    ConfigurationKeys keys() {
        return keys.copy();
    }

    /**
     * What is wrong with its lines, to be added to.
     *
     * @throws ConfigurationException when checking the keys would find what is not there
     */
    Problems problems() throws ConfigurationException {
        if (!structureIntact) {
            problems.throwIfAny();
        }
        Problems copy = new Problems(file.toString());
        copy.addAll(problems);
        return copy;
    }

    /** What packets are sealed with; null for clear traffic, and after a problem. */
    @Nullable
    CryptoSettings crypto() {
        return crypto;
    }

    /** Answers the same, and adds what is wrong with it. */
    @Nullable
    CryptoSettings crypto(Problems target) {
        target.addAll(cryptoProblems);
        return crypto;
    }
}
