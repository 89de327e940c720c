package carousel.service.maglev.internal.common.control;

import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the flow hash key that this node proposes if the cluster has none yet. The key must survive a restart of the
 * node, because a data plane that keeps running meanwhile finds its flows by their hashes.
 */
final class HashKeyFile {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final String NAME = "maglev_hash_key";
    private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");

    private final Path file;
    private final Executor threads;

    /** The key in the file, or null if there is none yet. */
    private @Nullable String stored;

    /**
     * Reads the key file. This blocks, so do not call it on the event loop.
     *
     * @param threads runs later writes of the file, so that they do not block the event loop
     */
    HashKeyFile(Path stateDirectory, Executor threads) {
        file = stateDirectory.resolve(NAME);
        this.threads = threads;
        stored = read(file);
    }

    /** Returns the stored hash key, or generates one and writes it in the background. */
    String key(Supplier<String> fresh) {
        if (stored != null) {
            return stored;
        }
        String generated = fresh.get();
        stored = generated;
        threads.execute(() -> write(generated));
        return generated;
    }

    private static @Nullable String read(Path file) {
        try {
            String key = Files.readString(file).strip();
            if (KEY.matcher(key).matches()) {
                return key;
            }
            LOG.warn(
                    "{} does not contain 32 hexadecimal digits. A new hash key will be generated, so existing"
                            + " connections may move to other backends.",
                    file);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException e) {
            LOG.warn(
                    "The hash key file {} cannot be read, so existing connections may move to other backends: {}",
                    file,
                    FileErrors.reason(e));
        }
        return null;
    }

    private void write(String key) {
        try {
            AtomicFiles.writePrivate(file, (key + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "The hash key file {} cannot be written, so existing connections may move to other backends when"
                            + " this node restarts: {}",
                    file,
                    FileErrors.reason(e));
        }
    }
}
