package carousel.api.internal;

import java.util.concurrent.CompletableFuture;

/** Runs the load balancer's checks without making a change, for previews. Thread-safe, and does not block. */
public interface BalancerDryRun {
    /** Fails as any change of a backend would fail now, for example without quorum. */
    CompletableFuture<Void> checkChange();
}
