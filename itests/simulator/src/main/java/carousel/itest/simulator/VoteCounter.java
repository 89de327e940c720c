package carousel.itest.simulator;

import carousel.api.quorum.Quorum;
import carousel.api.service.ClusterService;
import carousel.service.quorum.internal.QuorumComponent;
import java.util.List;

/**
 * The quorum implementation of one node.
 *
 * @param quorum reports whether the node is quorate
 * @param services take part in the node's ring; the first one handles the messages
 */
public record VoteCounter(Quorum quorum, List<ClusterService> services) {
    /** Returns the product's own implementation. It calls listeners in the simulation's thread, during the change. */
    public static VoteCounter real() {
        QuorumComponent component = new QuorumComponent(Runnable::run);
        return new VoteCounter(component, component.services());
    }
}
