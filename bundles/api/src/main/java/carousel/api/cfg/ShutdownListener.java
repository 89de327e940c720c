package carousel.api.cfg;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Votes on requests to shut down the node. Register it as a service or pass it to {@link Cfg#track}.
 *
 * <p>A listener that is registered during a vote takes part in it. A listener that is unregistered during a vote counts
 * as having agreed, even if it vetoed.
 */
@ConsumerType
public interface ShutdownListener {
    /**
     * Decides whether this node may shut down. Called on a thread of the shared executor. If the method throws or its
     * result fails, the listener counts as having agreed.
     *
     * @param mode {@link ShutdownMode#REQUEST}, or {@link ShutdownMode#REGARDLESS} if a veto will be ignored
     * @return true to agree, false to veto. If the vote ends before the stage completes, its {@link
     *     java.util.concurrent.CompletableFuture} is cancelled
     */
    CompletionStage<Boolean> shutdownRequested(ShutdownMode mode);
}
