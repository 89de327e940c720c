package carousel.api.internal;

/**
 * Lets the engine apply what {@code carousel deploy} and {@code carousel config} have stored on this node, before it
 * checks corosync.conf. Thread-safe; its methods block.
 */
public interface StoredDeployments {
    /**
     * Starts the stored providers and the bundles whose packages they import, after the local and the shared settings.
     * The other bundles wait for the node, because their start may block. Does nothing unless the process is starting.
     */
    void startProviders() throws InterruptedException;

    /** Applies the shared settings for providers that are not stored. Call it after the local settings were read. */
    void applySettings() throws InterruptedException;

    /** Starts the other stored bundles too, because a provider that is still missing may need their services. */
    void startAll() throws InterruptedException;
}
