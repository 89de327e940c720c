package carousel.api.internal.config;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A new configuration for a running node, whose host names may not be resolved yet. It is a snapshot, so later changes
 * to corosync.conf do not affect it. Host names are resolved outside the event loop. Not thread-safe.
 */
@ProviderType
public interface ConfigurationDraft {
    /**
     * Returns the encryption settings, or null if traffic is to be unencrypted or the settings cannot be used. This
     * method can be called before {@link #lookUpNames}.
     */
    @Nullable
    CryptoSettings crypto();

    /**
     * Computes the changes to apply, without resolving host names.
     *
     * @param running the running configuration
     * @return the changes, or empty if names are unresolved; in that case, call {@link #lookUpNames} and try again
     * @throws ConfigurationException with all problems found, including changes that are not allowed at run time
     */
    Optional<ReloadPlan> plan(ClusterConfiguration running) throws ConfigurationException;

    /**
     * Resolves the host names that made {@link #plan} return empty. The lookups run concurrently on other threads
     * and return the system's current results. A name that is not resolved within 20 seconds counts as unknown.
     *
     * <p>This method does not block. Do not use the draft until the future has completed.
     */
    CompletableFuture<Void> lookUpNames();
}
