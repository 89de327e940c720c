package carousel.api.internal;

/**
 * Lets the engine apply what {@code carousel deploy} and {@code carousel config} have stored on this node, before it
 * checks corosync.conf. Thread-safe; both methods block.
 */
public interface StoredDeployments {
    /** Returns whether a stored bundle may provide a transport, encryption or compression. */
    boolean hasProviders();

    /** Applies the stored settings and then starts the stored bundles. Call it after the local settings were read. */
    void restore() throws InterruptedException;
}
