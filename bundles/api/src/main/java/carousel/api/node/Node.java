package carousel.api.node;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.ClusterConfiguration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The node that runs in this OSGi framework. It is registered as a service while it runs. The service gets the property
 * {@value #READY} when startup is complete: all bundles have started, and the node's services are attached and
 * synchronised with the ring.
 *
 * <p>All methods are thread-safe and do not block.
 */
@ProviderType
public interface Node {
    /** The service property that is true once the node is ready, and absent before. */
    String READY = "carousel.ready";

    /**
     * Takes a snapshot of the node's status on the event loop.
     *
     * @return a future that is completed on another thread. It fails with a {@link CorosyncException} with status
     *     LIBRARY if the node has stopped
     */
    CompletableFuture<NodeStatus> status();

    /** Returns a future for the running configuration. It completes and fails as for {@link #status}. */
    CompletableFuture<ClusterConfiguration> configuration();

    /**
     * Keeps the node from joining a ring until another part of its startup has completed, such as opening the sockets
     * for clients. Clients that connect in the meantime get TRY_AGAIN. Does nothing if the node has already begun to
     * join a ring, for example when the calling bundle is started later.
     *
     * <p>Startup continues even if the stage fails, with two exceptions. A {@link CorosyncException} with status EXIST
     * means that another cluster engine holds a machine-wide resource; the node then exits if its link addresses are
     * also in use. If the stage fails with status FAILED_OPERATION before the node is ready, the node logs the message
     * and exits with status 20.
     *
     * @param prerequisite completes when startup may continue. There is no timeout
     */
    default void delayStartUntil(CompletionStage<?> prerequisite) {
        startsWith(prerequisite);
    }

    /**
     * Delays the start like {@link #delayStartUntil}.
     *
     * @deprecated Use {@link #delayStartUntil}.
     */
    @Deprecated
    default void startsWith(CompletionStage<?> prerequisite) {}

    /**
     * Returns the datagrams of the latest membership changes, oldest first. The future fails as for {@link #status}.
     */
    default CompletableFuture<List<RingDatagram>> membershipDatagrams() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Disables or enables a link from this node to all its current peers. The setting lasts until the node restarts.
     *
     * @return a future that fails as for {@link #status}, with NOT_EXIST if no peer has such a link, and with
     *     NOT_SUPPORTED if the ring does not use knet
     */
    default CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled) {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This node does not support disabling links."));
    }
}
