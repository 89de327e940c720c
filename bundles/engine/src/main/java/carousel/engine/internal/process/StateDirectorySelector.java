package carousel.engine.internal.process;

import carousel.api.config.ClusterConfiguration;
import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Selects and creates the directory for the node's persistent state. */
public final class StateDirectorySelector {
    private StateDirectorySelector() {}

    /**
     * Returns the state directory and creates it if necessary. Uses {@code system.state_dir} if that is set, otherwise
     * {@code instanceState}, and only then Corosync's default directory, which the node may not be allowed to write.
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
            return directory; // A full disk is fine: an existing ring id file is overwritten in place.
        }
        try {
            // Try to create a file, to get the operating system's reason for the error message.
            Files.delete(Files.createTempFile(directory, ".probe", null));
        } catch (IOException e) {
            throw new IOException("Cannot write to state directory " + directory + ": " + FileErrors.reason(e), e);
        }
        return directory;
    }
}
