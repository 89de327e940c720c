package carousel.api.internal.maglev;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports the state of the load balancer and changes its backends. The bundle {@code carousel.service.maglev} registers
 * this service.
 *
 * <p>All methods are thread-safe and do not block. Futures do not complete on the event loop.
 *
 * <p>A change applies to all nodes. It selects a backend by name or address, optionally after {@code POOL/}. Its future
 * fails with an {@link IllegalArgumentException} if there is no such backend or a value is out of range, and with an
 * {@link IllegalStateException} if no load balancer is configured or the nodes cannot agree now.
 */
@ProviderType
public interface LoadBalancer {
    /** The largest weight of a backend. */
    int MAX_WEIGHT = 65535;

    /** Returns this node's view and counters, or {@link BalancerStatus#NONE} if no load balancer is configured. */
    CompletableFuture<BalancerStatus> status();

    /** Gives a backend no new flows. It keeps its existing ones. */
    CompletableFuture<Void> drain(String backend);

    /** Gives a backend no packets. */
    CompletableFuture<Void> disable(String backend);

    /** Reverts {@link #drain} and {@link #disable}. */
    CompletableFuture<Void> enable(String backend);

    /** Sets a backend's share of the new flows, from 0 to {@link #MAX_WEIGHT}. */
    CompletableFuture<Void> setWeight(String backend, int weight);
}
