package carousel.api.cfg;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Administers the nodes of the cluster (services reference 7, corosync-cfgtool(8)). The cfg bundle registers this
 * service.
 *
 * <p>All methods are thread-safe and do not block. Futures that are not complete on return are completed on a thread of
 * the shared executor. They fail with a {@link carousel.api.CorosyncException}:
 *
 * <ul>
 *   <li>LIBRARY: the node is not running, or stops before the request completes
 *   <li>TRY_AGAIN: too many requests are already waiting to be sent to the ring
 * </ul>
 */
@ProviderType
public interface Cfg {
    /** The maximum length of the reason for {@link #killNode}, in UTF-8 bytes. */
    int MAX_REASON_BYTES = 255;

    /**
     * Makes every member of the ring reload its own corosync.conf ({@code corosync-cfgtool -R}). Each node applies
     * either all changes or none.
     *
     * @return the result on this node; other nodes write their results to their logs. An invalid file does not fail the
     *     future: check {@link ReloadResult#isApplied}
     */
    CompletableFuture<ReloadResult> reload();

    /**
     * Returns this node's view of all nodes in the nodelist, including itself, sorted by node id ({@code
     * corosync-cfgtool -n} and {@code -s}).
     */
    CompletableFuture<List<NodeState>> nodes();

    /** Returns this node's view of one node. Fails with FAILED_OPERATION if the node is not in the nodelist. */
    CompletableFuture<NodeState> node(int nodeId);

    /**
     * Returns the addresses of a node, sorted by link number ({@code corosync-cfgtool -a}). Fails with NOT_EXIST if the
     * node is neither in the nodelist nor a known satellite.
     */
    CompletableFuture<List<InetAddress>> addresses(int nodeId);

    /**
     * Closes and reopens this node's log files ({@code corosync-cfgtool -L}). Fails with NOT_EXIST if the service that
     * writes log files is not running, and with FAILED_OPERATION if a file cannot be opened.
     */
    CompletableFuture<Void> reopenLogFiles();

    /**
     * Makes a node exit immediately with status 255, without leaving the ring cleanly ({@code corosync-cfgtool -k}).
     * The future completes when the request is queued for sending, not when the node has exited.
     *
     * @param nodeId the node to kill; the future fails with NOT_EXIST if it is not a member of the ring
     * @param reason the text that the node logs; the future fails with NAME_TOO_LONG if it exceeds {@link
     *     #MAX_REASON_BYTES}
     */
    CompletableFuture<Void> killNode(int nodeId, String reason);

    /**
     * Makes this node leave the ring and exit ({@code corosync-cfgtool -H}). Unless the mode is {@link
     * ShutdownMode#IMMEDIATE}, every {@link ShutdownListener} votes on the request first. Cancelling the future during
     * the vote withdraws the request.
     *
     * <p>The vote times out after the number of milliseconds in the cmap key {@code cfg.shutdown_timeout}. The default
     * is 5000.
     *
     * @return a future that completes when the node is about to leave. It fails with EXIST if another vote is in
     *     progress. In mode {@link ShutdownMode#REQUEST}, it fails with BUSY if a listener vetoes or the vote times
     *     out; after a timeout, the cause is a {@link java.util.concurrent.TimeoutException}
     */
    CompletableFuture<Void> tryShutdown(ShutdownMode mode);

    /**
     * Adds a shutdown listener until the returned handle is closed. This has the same effect as registering the
     * listener as a service. If a vote is in progress, the listener takes part in it.
     */
    CfgTrack track(ShutdownListener listener);
}
