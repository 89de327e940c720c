package carousel.api.service;

import org.osgi.annotation.versioning.ConsumerType;

/** Implemented by a {@link ClusterService} that must distinguish a failure of the node from a clean stop. */
@ConsumerType
public interface NodeFailureListener {
    /**
     * Reports that the node stops because of a fatal error, or because another node killed it. Called once, on the
     * node's loop. {@link ClusterService#detach} may follow, but a node that is killed does not call it.
     */
    void nodeFailed();
}
