package carousel.api.internal.config;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads and validates corosync.conf. The config bundle registers this service.
 *
 * <p>All methods are thread-safe. They read files on the calling thread. Except for the methods that return a {@link
 * ConfigurationDraft}, they also block while host names are resolved.
 */
@ProviderType
public interface ConfigurationReader {
    /**
     * Reads and validates a file. This opens only the file, its {@code uidgid.d} directory and, if encryption is
     * enabled, the key file. Unless {@code totem.track_host_names} is {@code no}, another node's host name that has no
     * address causes only a warning.
     *
     * @param hostName the name that identifies the local node, as {@code uname -n} prints it, or null to query the
     *     system
     * @throws ConfigurationException with all problems found
     */
    ClusterConfiguration read(Path file, @Nullable String hostName) throws ConfigurationException;

    /**
     * Reads and validates a file as {@code corosync -t} does. Unlike {@link #read}, this skips the checks that Corosync
     * makes only at startup: {@code system.priority} and the section {@code quorum}. It rejects every host name that has
     * no address.
     *
     * @param hostName as for {@link #read}
     * @throws ConfigurationException with all problems found
     */
    ClusterConfiguration check(Path file, @Nullable String hostName) throws ConfigurationException;

    /**
     * Rereads the file of a running node and computes the changes for a reload, without applying them ({@code
     * corosync-cfgtool -R}, config reference 9).
     *
     * @param running the running configuration
     * @param hostName as for {@link #read}
     * @throws ConfigurationException with all problems found, including changes that are not allowed at run time, such
     *     as a new address or transport for a link in use
     */
    ReloadPlan reread(ClusterConfiguration running, @Nullable String hostName) throws ConfigurationException;

    /**
     * Rereads the file of a running node like {@link #reread}, but does not resolve host names. Errors in the file are
     * reported later, by {@link ConfigurationDraft#plan}.
     *
     * @param running the running configuration
     * @param hostName as for {@link #read}
     * @throws ConfigurationException if the config bundle is not running
     */
    ConfigurationDraft draft(ClusterConfiguration running, @Nullable String hostName) throws ConfigurationException;

    /**
     * Computes the changes that result from setting one cmap key on a running node, without applying them. The file's
     * current content is ignored. All other keys, the addresses of their host names and the encryption settings stay
     * the same.
     *
     * @param running the running configuration
     * @param hostName as for {@link #read}
     * @param key a key that is valid in corosync.conf, for example {@code totem.token}
     * @param value the new value, or null to remove the key. A number may have any type if it is within the range of
     *     the key's own type
     * @throws ConfigurationException with all problems found
     */
    ReloadPlan change(ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value)
            throws ConfigurationException;

    /**
     * Prepares the change of one key like {@link #change}, but does not resolve host names.
     *
     * @param running the running configuration
     * @param hostName as for {@link #read}
     * @param key as for {@link #change}
     * @param value as for {@link #change}
     * @throws ConfigurationException if the config bundle is not running
     */
    ConfigurationDraft draft(
            ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value)
            throws ConfigurationException;

    /**
     * Resolves a host name on another thread. This method does not block.
     *
     * @return the name's current addresses, which are empty if the name does not exist. The future fails if no name
     *     server responds
     */
    CompletableFuture<List<InetAddress>> lookUp(String hostName);
}
