package carousel.api.diagnosis;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** Collects the problems of the whole cluster. The engine registers this service while the node runs. Thread-safe. */
@ProviderType
public interface ClusterHealth {
    /**
     * Queries this node's services and the other members of its ring, without blocking. It needs no quorum. A service
     * or member that does not respond within a few seconds becomes a problem in the report.
     *
     * @return a future that does not complete on the event loop. It fails if this node has stopped or does not respond
     */
    CompletableFuture<HealthReport> report();
}
