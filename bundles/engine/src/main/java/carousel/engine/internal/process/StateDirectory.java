package carousel.engine.internal.process;

import carousel.api.config.ClusterConfiguration;
import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Selects and creates the directory for the node's persistent state. */
public final class StateDirectory {
    private StateDirectory() {}

    /**
     * Returns the state directory and creates it if necessary. Uses {@code system.state_dir} if that is set. Otherwise
     * prefers the instance's own directory to Corosync's, which the node may not be allowed to write.
     *
     * @throws IOException if the directory is not writable; the message names it and the reason
     */
    public static Path open(ClusterConfiguration configuration, @Nullable String instanceState) throws IOException {
        Path directory = configuration.keys().containsKey("system.state_dir") || instanceState == null
                ? configuration.stateDirectory()
                : Path.of(instanceState);
        try {
            Files.createDirectories(directory);
        } catch (FileAlreadyExistsException e) {
            throw new IOException("Cannot make state directory " + directory + ": Not a directory", e);
        } catch (IOException e) {
            throw new IOException("Cannot make state directory " + directory + ": " + FileErrors.reason(e), e);
        }
        if (Files.isWritable(directory)) {
            return directory; // It may be full, but an existing ring id file needs no space.
        }
        try {
            // Only an attempt reveals the reason.
            Files.delete(Files.createTempFile(directory, ".probe", null));
        } catch (IOException e) {
            throw new IOException("Cannot write to state directory " + directory + ": " + FileErrors.reason(e), e);
        }
        return directory;
    }
}
