package carousel.api.diagnosis;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/** Adds the local node's problems to the cluster's list. Any bundle can register this OSGi service. */
@ConsumerType
public interface ProblemSource {
    /**
     * Returns the problems that exist now. The node adds its own name and id to each, so a message should not name the
     * local node.
     *
     * <p>This method is called for every status query and scrape, on any thread except the event loop, and must not
     * block. If it throws, or if the stage fails or takes more than a few seconds, the list reports that instead.
     */
    CompletionStage<List<Problem>> problems();
}
