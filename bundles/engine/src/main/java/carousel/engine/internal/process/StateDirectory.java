package carousel.engine.internal.process;

import carousel.api.config.ClusterConfiguration;
import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where the node keeps what must outlive it. */
public final class StateDirectory {
    private StateDirectory() {}

    /**
     * {@code system.state_dir} when the file has it; else the instance's own folder, so that a node needs no right to
     * Corosync's; without one Corosync's. Made when it is missing.
     *
     * @throws IOException when nothing can be kept there, with a sentence that names it and the reason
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
