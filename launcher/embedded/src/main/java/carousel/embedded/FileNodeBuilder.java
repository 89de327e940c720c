package carousel.embedded;

import carousel.api.config.ConfigurationException;
import carousel.api.internal.config.ConfigurationReader;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.RequiredSettings;
import carousel.embedded.internal.StateOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Starts an embedded node from a {@code corosync.conf}, which it can share with distributions and Corosync daemons.
 * Created by {@link Carousel#fromFile}. Not thread-safe.
 *
 * <pre>{@code
 * ClusterNode node = Carousel.fromFile(Path.of("/etc/corosync/corosync.conf"))
 *         .dataDirectory(Path.of("/var/lib/orders"))
 *         .start();
 * }</pre>
 */
public final class FileNodeBuilder {
    private final Path configuration;
    private @Nullable String name;
    private @Nullable Path dataDirectory;
    private boolean isInMemory;
    private boolean isUnencrypted;
    private boolean awaitsMajority = true;

    FileNodeBuilder(Path configuration) {
        this.configuration = configuration;
    }

    /**
     * Selects the node by its name or address in the file. By default, it is found by host name or address, as in
     * Corosync.
     */
    public FileNodeBuilder node(String nameOrAddress) {
        name = nameOrAddress;
        return this;
    }

    /** Sets the directory for the data that outlives the node; see {@link NodeBuilder#dataDirectory}. */
    public FileNodeBuilder dataDirectory(Path directory) {
        dataDirectory = directory;
        return this;
    }

    /** Keeps all data in memory, instead of a data directory; see {@link NodeBuilder#inMemory}. */
    public FileNodeBuilder inMemory() {
        isInMemory = true;
        return this;
    }

    /** Accepts a file without encryption; see {@link NodeBuilder#unencrypted}. A file that has a key still uses it. */
    public FileNodeBuilder unencrypted() {
        isUnencrypted = true;
        return this;
    }

    /** Sets whether {@link #start} waits for a majority of the file's nodes. The default is true. */
    public FileNodeBuilder awaitMajority(boolean waits) {
        awaitsMajority = waits;
        return this;
    }

    /**
     * Starts the node, and blocks for up to 60 seconds until its ring has a majority of the file's nodes. It does not
     * wait for locks and maps, because its peers may be daemons; see {@link ClusterNode#awaitAvailable}.
     *
     * @throws IllegalStateException if the node cannot start or finds no majority, or if it lacks a data directory or a
     *     key. The message gives the reason
     */
    public ClusterNode start() {
        RequiredSettings.checkStorage(dataDirectory, isInMemory);
        if (!Files.isReadable(configuration)) {
            throw new IllegalStateException("The configuration " + configuration + " cannot be read: "
                    + (Files.exists(configuration) ? "Permission denied" : "No such file or directory") + ".");
        }
        Deadline deadline = new Deadline(Carousel.DEFAULT_TIMEOUT);
        NodeHome home = new NodeHome(dataDirectory, StateOptions.DEFAULTS);
        ClusterNode node =
                ClusterNode.start(name, configuration.toAbsolutePath(), home, deadline, true, this::checkKey);
        return awaitsMajority ? Majority.await(node, deadline) : node;
    }

    private void checkKey(ConfigurationReader reader) {
        if (isUnencrypted) {
            return;
        }
        try {
            RequiredSettings.checkKey(reader.read(configuration.toAbsolutePath(), name));
        } catch (ConfigurationException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
