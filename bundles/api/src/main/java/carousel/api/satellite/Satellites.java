package carousel.api.satellite;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lists the cluster's satellites and assigns them to parents. The bundle {@code carousel.service.satellite} registers
 * this service. Every parent knows all satellites and accepts requests for all parents.
 *
 * <p>All methods are thread-safe and do not block. Futures do not complete on the event loop. They fail with a {@link
 * carousel.api.CorosyncException}: NOT_EXIST if this node is not a parent, INVALID_PARAM for an unknown satellite or
 * parent, and TRY_AGAIN if the node is stopping.
 *
 * <p>The future of a request completes when the request is queued for the parents; {@link #overview} shows its effect
 * later. Only {@link #moveAndWait} and {@link #drainAndWait} wait for the effect. A move loses no message, and
 * causes no leave or join, unless the satellite or a parent runs release 0.8.0.
 */
@ProviderType
public interface Satellites {
    /** Returns the current state, without network traffic. */
    CompletableFuture<SatelliteOverview> overview();

    /**
     * Moves a satellite to a parent and pins it there, so that automatic rebalancing does not move it away. The pin
     * lasts until {@link #unpin}, {@link #spread}, another move, or a restart of that parent. Fails with
     * INVALID_PARAM, and disconnects nothing, if that parent is drained or is known to be unable to connect. If its
     * attempt to connect fails, the satellite stays with its parent, without a pin.
     */
    CompletableFuture<Void> move(int satelliteId, int parentId);

    /**
     * Moves a satellite like {@link #move}, and completes when it is connected to that parent. Fails with
     * FAILED_OPERATION and the reason if it has not moved, at the latest after 30 seconds.
     */
    CompletableFuture<Void> moveAndWait(int satelliteId, int parentId);

    /** Lets automatic rebalancing move a satellite again. */
    CompletableFuture<Void> unpin(int satelliteId);

    /**
     * Moves all satellites off a parent, which accepts no more until {@link #resume} or its restart. A satellite stays
     * until another parent has connected to it.
     */
    CompletableFuture<Void> drain(int parentId);

    /**
     * Drains a parent like {@link #drain}, and completes when all its satellites are connected to other parents. Fails
     * with FAILED_OPERATION, and names the remaining satellites, if no other parent can connect to them or none has moved
     * for 30 seconds. The parent then stays drained.
     */
    CompletableFuture<Void> drainAndWait(int parentId);

    /** Lets a drained parent accept satellites again. */
    CompletableFuture<Void> resume(int parentId);

    /** Removes all pins, and immediately evens out the satellites that have no preferred parents. */
    CompletableFuture<Void> spread();
}
