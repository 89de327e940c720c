package carousel.common.certificate;

import carousel.api.crypto.CryptoSettings;
import carousel.api.os.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads key files other than the cluster key, which is part of the configuration. */
public final class KeyFiles {
    private KeyFiles() {}

    /**
     * Reads a key file in the format of corosync-keygen.
     *
     * @throws IOException if the file cannot be read or is too short; the message is meant for the administrator
     */
    public static byte[] read(Path file) throws IOException {
        byte[] key;
        try (InputStream in = Files.newInputStream(file)) {
            key = in.readNBytes(CryptoSettings.MAX_KEY_BYTES);
        } catch (IOException e) {
            String reason = FileErrors.reason(e);
            throw new IOException(file + " cannot be read (" + reason + "). Create it with corosync-keygen.", e);
        }
        if (key.length < CryptoSettings.MIN_KEY_BYTES) {
            throw new IOException(
                    file + " has " + key.length + " bytes, expected at least " + CryptoSettings.MIN_KEY_BYTES + ".");
        }
        return key;
    }
}
