package carousel.tls;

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
     * The key in a file as corosync-keygen makes it.
     *
     * @throws IOException when there is none, with a sentence
     */
    public static byte[] read(Path file) throws IOException {
        return checkLength(readBytes(file), file.toString());
    }

    private static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(CryptoSettings.MAX_KEY_BYTES);
        } catch (IOException e) {
            String reason = FileErrors.reason(e);
            throw new IOException(file + " cannot be read (" + reason + "); corosync-keygen makes one.", e);
        }
    }

    private static byte[] checkLength(byte[] key, String fileName) throws IOException {
        if (key.length < CryptoSettings.MIN_KEY_BYTES) {
            throw new IOException(fileName + " has " + key.length + " bytes, expected at least "
                    + CryptoSettings.MIN_KEY_BYTES + ".");
        }
        return key;
    }
}
