package carousel.api.node;

import carousel.api.CorosyncException;
import carousel.api.config.ClusterConfiguration;
import carousel.api.knet.ConnectivityView;
import carousel.api.totem.FailoverStatus;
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
     * Makes this node reload its corosync.conf, without involving the other members.
     *
     * @return a future that fails as for {@link #status}, and with a {@link carousel.api.config.ConfigurationException}
     *     if the file is rejected. A change of the encryption is rejected, because all members must make it together
     *     with {@link carousel.api.cfg.Cfg#reload}
     */
    CompletableFuture<Void> reloadLocally();

    /**
     * Forms a ring without another node as soon as that node cannot be quorate any more. Call it when a reload has
     * removed the links between the two nodes, because a node that is still reachable rejoins. Does nothing if that node
     * is not a member. With its own id, a node with fast failure detection leaves the ring and stays alone for 5 s.
     *
     * @return a future that completes when the change has begun, and fails as for {@link #status}
     */
    CompletableFuture<Void> excludeMember(int nodeId);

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
    void delayStartUntil(CompletionStage<?> prerequisite);

    /**
     * Returns the recorded Totem datagrams that formed the latest rings, oldest first, for diagnosis. The future fails
     * as for {@link #status}.
     */
    CompletableFuture<List<RingDatagram>> membershipDatagrams();

    /**
     * Disables or enables a link from this node to all its current peers. The setting lasts until the node restarts.
     *
     * @return a future that fails as for {@link #status}, with NOT_EXIST if no peer has such a link, and with
     *     NOT_SUPPORTED if the ring does not use knet
     */
    CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled);

    /**
     * Returns the state of failure detection, including quarantined nodes and recent faults. Works without quorum, and
     * fails as {@link #status} does.
     */
    CompletableFuture<FailoverStatus> failoverStatus();

    /**
     * Returns the connectivity between the nodes, as they report it. Works without quorum, and fails as {@link #status}
     * does. The view has no reports if the node does not use knet.
     */
    CompletableFuture<ConnectivityView> connectivity();

    /**
     * Ends the quarantine of any node. The future completes when the request is accepted; another node is released as soon
     * as the request reaches it. Fails with NOT_EXIST if the node is not known to be quarantined, and otherwise as {@link
     * #status} does.
     */
    CompletableFuture<Void> releaseQuarantine(int nodeId);
}
