package carousel.api.node;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.ClusterConfiguration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The node that runs in this framework; registered as a service while it runs. May be used from any thread. The service has the property {@value #READY}
 * once its start is over: every bundle has had its start, and its services are there and synchronised with the ring.
 */
@ProviderType
public interface Node {
    /** True for a node that is ready, absent before. */
    String READY = "carousel.ready";

    /**
     * How the node stands, taken on its loop and given on another thread. Fails with a {@link carousel.api.CorosyncException}
     * LIBRARY when the node has stopped.
     */
    CompletableFuture<NodeStatus> status();

    /** What the node runs with, given on another thread than its loop. Fails as {@link #status} does. */
    CompletableFuture<ClusterConfiguration> configuration();

    /**
     * Has the node look for its ring only when something else is done, too, for instance when sockets for programs are open: whoever asks there before is
     * told to try again. Without effect when the node looks for its ring already, as when a bundle comes later.
     *
     * @param prerequisite ends when the start may go on, even if it fails; one that never ends keeps the node out of every ring. When it fails by a
     *     {@link carousel.api.CorosyncException} EXIST, another cluster engine has what only one can have on a machine; the node ends if the addresses of
     *     its links are taken, too. If it fails with the status FAILED_OPERATION before the node is ready, the node logs
     *     the message and exits with status 20.
     */
    default void delayStartUntil(CompletionStage<?> prerequisite) {}

    /** The datagrams around the last changes of membership, the oldest first. Fails as {@link #status} does. */
    default CompletableFuture<List<RingDatagram>> membershipDatagrams() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Switches this node's end of a link off or on again, towards all peers that it has now, until the node starts anew. Fails as {@link #status} does, with
     * NOT_EXIST when no peer has such a link, and with NOT_SUPPORTED in a ring without knet.
     */
    default CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled) {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This node cannot switch its links."));
    }
}
