package carousel.service.sam.internal.singleton;

import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The services of the node, each of which may be absent or replaced at any time. The suppliers are thread-safe.
 *
 * @param quorum the current quorum, which each call checks against the lease
 * @param mayStart whether an application that needs quorum may start; only for the event loop
 * @param lease the current lease
 * @param highestToken the highest fencing token that this or a previous supervisor of this process has seen
 * @param balancer queries the load balancer
 * @param beforeStart lets other bundles prepare the host for an application; it does not wait for a disk
 * @param applicationsChanged notifies other bundles that the status of an application may have changed
 * @param requestShutdown begins the shutdown of this node, unless a client vetoes it; it does not block
 */
public record SupervisorServices(
        Supplier<@Nullable Icmap> map,
        Supplier<QuorumState> quorum,
        BooleanSupplier mayStart,
        NodeLease lease,
        Supplier<@Nullable Cpg> cpg,
        Supplier<AtomicLong> highestToken,
        Supplier<CompletableFuture<BalancerStatus>> balancer,
        Supplier<@Nullable Votequorum> votes,
        Runnable beforeStart,
        Runnable applicationsChanged,
        Runnable requestShutdown) {}
