package carousel.config.internal.check;

import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.api.os.FileErrors;
import carousel.common.file.DescriptorShortageException;
import carousel.common.file.Descriptors;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.FileNames;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.grammar.Release;
import carousel.config.internal.keys.TotemKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys {@code crypto_model}, {@code crypto_cipher}, {@code crypto_hash}, {@code secauth}, {@code keyfile} and
 * {@code key}.
 */
public final class CryptoConfiguration {
    private static final String NONE = "none";

    private CryptoConfiguration() {}

    /**
     * Reads the crypto settings and the cluster key.
     *
     * @param authkey the key file to use if the configuration names none
     * @return null if traffic is unencrypted or a problem was reported
     */
    public static @Nullable CryptoSettings read(ConfigurationKeys keys, Path authkey, Problems problems) {
        boolean requiresEncryption = Release.of(keys).requiresEncryption();
        boolean isEncrypted = requiresEncryption || "on".equals(keys.text(TotemKeys.SECAUTH));
        String cipher =
                keys.text(isEncrypted ? TotemKeys.CRYPTO_CIPHER.withDefault("aes256") : TotemKeys.CRYPTO_CIPHER);
        String hash = keys.text(isEncrypted ? TotemKeys.CRYPTO_HASH.withDefault("sha256") : TotemKeys.CRYPTO_HASH);
        if (requiresEncryption && (cipher.equals(NONE) || hash.equals(NONE))) {
            problems.plain("corosync is compiled to require enabled encryption");
            problems.note("Corosync releases after " + Release.NEWEST
                    + " require encryption. If \"corosync -v\" lists the feature \"unencrypted\", set " + Release.KEY
                    + ": " + Release.NEWEST);
            return null;
        }
        if (!cipher.equals(NONE) && hash.equals(NONE)) {
            if (!keys.isRejected(TotemKeys.CRYPTO_HASH.name())) {
                problems.plain("crypto_cipher requires crypto_hash with value other than none");
            }
            return null;
        }
        if (hash.equals(NONE)) {
            return null;
        }
        byte[] key = key(keys, authkey, problems::plain, problems::plain);
        if (key == null) {
            return null;
        }
        try {
            return new CryptoSettings(keys.text(TotemKeys.CRYPTO_MODEL), cipher, hash, key);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    /**
     * Reads the cluster key when the ring is unencrypted. A missing key is not an error here: TLS links, which are its
     * only users, report it when they need it.
     *
     * @param authkey the key file if the configuration names none
     * @param problems receives a shortage of file descriptors. A reload would otherwise take the key from the TLS links
     */
    public static ClusterSecret optionalKey(ConfigurationKeys keys, Path authkey, Problems problems) {
        StringBuilder problem = new StringBuilder();
        byte[] key = key(keys, authkey, problem::append, problems::plain);
        if (key != null) {
            return ClusterSecret.of(key);
        }
        String end = problem.toString().endsWith(".") ? "" : ".";
        return ClusterSecret.missing(problem + end + " Give all nodes the same key in totem.keyfile or totem.key;"
                + " corosync-keygen creates one.");
    }

    private static byte @Nullable [] key(
            ConfigurationKeys keys, Path authkey, Consumer<String> problems, Consumer<String> shortage) {
        String keyFile = keys.text(TotemKeys.KEYFILE.name());
        String keyText = keys.text(ConfigurationKeys.PRIVATE_KEY);
        if (keyFile != null || keyText == null) {
            Path file = keyFile == null ? authkey : FileNames.path(keyFile);
            if (file == null) {
                problems.accept("Could not open " + keyFile + ": No such file or directory");
                return null;
            }
            return keyFromFile(file, problems, shortage);
        }
        // Corosync includes the terminating NUL of the C string in the key.
        byte[] text = keyText.getBytes(StandardCharsets.ISO_8859_1);
        byte[] key = Arrays.copyOf(text, text.length + 1);
        if (key.length < CryptoSettings.MIN_KEY_BYTES) {
            problems.accept("key is too short");
            return null;
        }
        if (key.length > CryptoSettings.MAX_KEY_BYTES) {
            problems.accept("key is too long");
            return null;
        }
        return key;
    }

    private static byte @Nullable [] keyFromFile(Path file, Consumer<String> problems, Consumer<String> shortage) {
        if (Files.isDirectory(file)) {
            problems.accept("Could not read " + file + ": Is a directory");
            return null;
        }
        byte[] key;
        try (InputStream in = Descriptors.open(() -> Files.newInputStream(file))) {
            key = in.readNBytes(CryptoSettings.MAX_KEY_BYTES);
        } catch (DescriptorShortageException e) {
            shortage.accept("Could not open " + e.getMessage());
            return null;
        } catch (IOException e) {
            problems.accept("Could not open " + file + ": " + FileErrors.reason(e));
            return null;
        }
        if (key.length < CryptoSettings.MIN_KEY_BYTES) {
            problems.accept("Could only read " + key.length * 8 + " bits of minimum " + CryptoSettings.MIN_KEY_BYTES * 8
                    + " bits from " + file + ".");
            return null;
        }
        return key;
    }
}
