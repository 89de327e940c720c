package carousel.api.internal;

/**
 * Lets the engine apply what {@code carousel deploy} and {@code carousel config} have stored on this node, before it
 * checks corosync.conf. Thread-safe; its methods block.
 */
public interface StoredDeployments {
    /** Returns whether a stored bundle may provide a transport, encryption or compression. */
    boolean hasProviders();

    /**
     * Applies the stored settings, and then starts the stored providers and the bundles whose packages they import. Call
     * it after the local settings were read. The other bundles wait for the node, because their start may block.
     */
    void startProviders() throws InterruptedException;

    /** Starts the other stored bundles too, because a provider that is still missing may need their services. */
    void startAll() throws InterruptedException;
}
