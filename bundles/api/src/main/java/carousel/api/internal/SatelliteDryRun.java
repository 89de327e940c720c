package carousel.api.internal;

import carousel.api.satellite.Satellites;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Runs the checks of a request without carrying it out, for previews. A parent registers this service. Thread-safe. */
public interface SatelliteDryRun {
    /** Fails as {@link Satellites#move} would before it changes anything. Does not block. */
    CompletableFuture<Void> checkMove(int satelliteId, int parentId);

    /**
     * Returns the ids of the parents and satellites that run release 0.8.0. A move in which one of them takes part is a
     * failover. Does not block.
     */
    CompletableFuture<Set<Integer>> nodesWithLossyMoves();
}
