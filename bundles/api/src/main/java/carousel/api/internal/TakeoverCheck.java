package carousel.api.internal;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests whether this node could start its singletons. The supervisor registers this service. Thread-safe. */
public interface TakeoverCheck {
    /**
     * Examines the host without blocking. That can start processes, so do not call this method periodically.
     *
     * @return for each singleton, a sentence about why it could not start here, or an empty string
     */
    CompletableFuture<Map<String, String>> obstacles();
}
