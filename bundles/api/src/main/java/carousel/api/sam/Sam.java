package carousel.api.sam;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Manages the applications that the node supervises: those configured in corosync.conf and those added through this
 * service. An application stops with its node, even if the node is killed; see {@code docs/operating/guarantees.md}.
 *
 * <p>Each method acts only on this node. A singleton that is stopped or marked as failed here moves to another node.
 *
 * <p>All methods are thread-safe and do not block. Futures are completed on a pool thread, so their
 * callbacks may block. They fail with a {@link carousel.api.CorosyncException}:
 *
 * <ul>
 *   <li>NOT_EXIST: no application has this name
 *   <li>EXIST: an application with this name already exists
 *   <li>INVALID_PARAM: the application cannot run with its settings; the message explains why
 *   <li>LIBRARY: the sam bundle is stopping
 * </ul>
 */
@ProviderType
public interface Sam {
    /** Starts an application and supervises it until it is removed. It keeps running when the sam bundle is updated. */
    CompletableFuture<Void> add(Application application);

    /**
     * Stops and removes an application that was added with {@link #add}. Fails with INVALID_PARAM for an application in
     * corosync.conf; delete its section and reload instead.
     */
    CompletableFuture<Void> remove(String name);

    /** Returns the status of all applications, sorted by name. */
    CompletableFuture<List<ApplicationStatus>> applications();

    /**
     * Starts a stopped or failed application and resets its count of consecutive failures. Does nothing if the
     * application is running. An application that is stopping starts again after it has exited.
     *
     * <p>A singleton becomes a candidate on this node, and the warning that the node gave it up is cleared. A frozen
     * singleton starts one instance if this node was its last owner, and fails with INVALID_PARAM otherwise.
     *
     * <p>The future does not wait for quorum or for the application to become healthy. Use {@link #applications} to
     * check the outcome.
     */
    CompletableFuture<Void> start(String name);

    /** Stops an application until {@link #start} is called. The future completes when all its processes have exited. */
    CompletableFuture<Void> stop(String name);

    /**
     * Kills an application without a warning signal and marks it as failed. It is not restarted automatically. The
     * future completes when all its processes have exited.
     */
    CompletableFuture<Void> markFailed(String name);

    /**
     * Stops an application if it is running, and then starts it like {@link #start}. The future completes when the old
     * processes have exited. A singleton stays on this node. Fails with INVALID_PARAM for a singleton that is
     * idle on this node, unless it is frozen and this node was its last owner.
     */
    CompletableFuture<Void> restart(String name);

    /**
     * Lets this node start a singleton although the other node of a {@code two_node} cluster is unreachable. The caller
     * must know that the other node is down. Fails with INVALID_PARAM unless the singleton waits for this confirmation.
     */
    CompletableFuture<Void> takeOver(String name);
}
