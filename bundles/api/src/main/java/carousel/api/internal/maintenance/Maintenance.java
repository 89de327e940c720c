package carousel.api.internal.maintenance;

import carousel.api.sam.SingletonStatus;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads and changes the maintenance modes of the cluster. Every node stores them, so they survive restarts. The sam
 * bundle registers this service. All methods are thread-safe and do not block.
 */
@ProviderType
public interface Maintenance {
    /**
     * Returns the modes that this node knows. After a restart these are the stored ones, until the node has met the
     * other supervisors.
     */
    MaintenanceState state();

    /**
     * Returns the modes if this node is quorate and has compared them with those of the other supervisors. The result is
     * also empty in a cluster that uses neither singletons nor modes.
     */
    Optional<MaintenanceState> confirmedState();

    /**
     * Calls a listener with the current state before returning, and then with each new state until the handle is
     * closed. The calls are serialized. The listener must not block.
     */
    AutoCloseable track(Consumer<MaintenanceState> listener);

    /**
     * Changes a mode. The future completes when all ring members have stored the change, and the singletons that it
     * affects have stopped or started. After STANDBY, ENABLE, UNFREEZE and a MOVE to a node, they are also healthy
     * and have their floating addresses. The future always completes, but the wait includes a singleton's stop and start
     * timeouts, which can be minutes.
     *
     * <p>The future returns the status of those singletons by name, and completes on a pool thread, so its callbacks
     * may block. It fails with a {@link carousel.api.CorosyncException} whose message gives the cause
     * and the remedy:
     *
     * <ul>
     *   <li>NOT_EXIST: the node or the singleton is unknown
     *   <li>INVALID_PARAM: the change conflicts with another mode, or the destination cannot run the singleton
     *   <li>TRY_AGAIN: this node has no quorum
     *   <li>NOT_SUPPORTED: a ring member does not support maintenance modes
     *   <li>BUSY: the change was made, but it is not stored on all members or a singleton has not followed
     *   <li>LIBRARY: the supervisor has stopped, or cannot read its state directory
     * </ul>
     */
    CompletableFuture<SortedMap<String, SingletonStatus>> change(MaintenanceRequest request);
}
