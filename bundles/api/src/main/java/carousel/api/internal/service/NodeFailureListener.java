package carousel.api.internal.service;

import carousel.api.service.ClusterService;
import org.osgi.annotation.versioning.ConsumerType;

/** Implemented by a {@link ClusterService} that must distinguish a failure of the node from a clean stop. */
@ConsumerType
public interface NodeFailureListener {
    /**
     * Reports that the node is stopping because of a fatal error, or because another node killed it. Called once, on
     * the event loop. {@link ClusterService#detach} may follow, but a node that is killed does not call it.
     */
    void nodeFailed();
}
