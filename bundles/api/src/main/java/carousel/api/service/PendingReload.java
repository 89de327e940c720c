package carousel.api.service;

import carousel.api.config.ReloadPlan;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** A corosync.conf that has been read but not yet applied. Use it only on the event loop. */
@ProviderType
public interface PendingReload {
    /**
     * Applies the file's content as it was read, either all changes or none. Host names are resolved on other threads,
     * for at most 20 seconds. If there are none to resolve, the future is complete when this method returns.
     *
     * <p>A new cluster key is prepared immediately, without waiting for the names. The node can then decrypt packets
     * with it, and {@link NodeControl#activateCrypto} switches to it.
     *
     * @return the changes that were applied, as for {@link NodeControl#reload}. The future is completed on the event
     *     loop, and fails with a {@link carousel.api.config.ConfigurationException} if the file cannot be used
     */
    CompletableFuture<ReloadPlan> apply();

    /** Discards a new cluster key that {@link #apply} prepared but that is not in use. Call this if apply fails. */
    default void forgetKey() {
        // by default, no key is prepared in advance
    }
}
