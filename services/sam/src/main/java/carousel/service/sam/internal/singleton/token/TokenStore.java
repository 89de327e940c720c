package carousel.service.sam.internal.singleton.token;

import java.util.concurrent.CompletableFuture;

/** Keeps the highest fencing token across restarts of the node. */
@FunctionalInterface
public interface TokenStore {
    /** Starts a write without blocking. The future completes when the token would survive a power loss. */
    CompletableFuture<Void> write(long token);
}
