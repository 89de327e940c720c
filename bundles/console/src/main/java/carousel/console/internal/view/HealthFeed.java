package carousel.console.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.common.log.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a recent snapshot of the services while a page is open. It can take seconds, so a view never waits for one. Use it
 * on one thread.
 */
final class HealthFeed {
    /** With a view every second, this gives a query every two seconds. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Supplier<CompletableFuture<NodeSnapshot>> reports;
    private final Runnable arrived;
    private final LongSupplier nanoTime;
    private @Nullable CompletableFuture<NodeSnapshot> pending;
    private long askedNanos;
    private @Nullable NodeSnapshot latest;
    private long latestAskedNanos;
    private boolean hasFailed;

    /** @param arrived is called on any thread when a query has completed */
    HealthFeed(Supplier<CompletableFuture<NodeSnapshot>> reports, Runnable arrived, LongSupplier nanoTime) {
        this.reports = reports;
        this.arrived = arrived;
        this.nanoTime = nanoTime;
        askedNanos = nanoTime.getAsLong() - MIN_INTERVAL_NANOS;
    }

    /** Combines a new snapshot of the ring with the latest one of the services, and starts the next query if it is due. */
    HealthSummary summarise(NodeSnapshot ring, UnaryOperator<String> masking) {
        long nowNanos = nanoTime.getAsLong();
        if (pending != null && pending.isDone()) {
            hasFailed = pending.isCompletedExceptionally();
            latest = hasFailed ? null : pending.join();
            latestAskedNanos = askedNanos;
            pending = null;
        }
        if (pending == null && nowNanos - askedNanos >= MIN_INTERVAL_NANOS) {
            askedNanos = nowNanos;
            pending = reports.get();
            Futures.ignore(pending.whenComplete((report, failure) -> arrived.run()));
        }
        if (latest != null && nowNanos - latestAskedNanos < MAX_AGE_NANOS) {
            return HealthSummary.of(ring.with(latest.services()), false, masking);
        }
        return HealthSummary.of(ring, !hasFailed, masking);
    }

    /** Returns the impact of a member's stop, if the latest report is recent and has the same members. */
    StopImpact impactOf(int nodeId, List<Integer> members) {
        return latest != null
                        && nanoTime.getAsLong() - latestAskedNanos < MAX_AGE_NANOS
                        && latest.diagnosis().members().equals(members)
                ? latest.impactOf(nodeId)
                : StopImpact.unknown("The services have not reported yet.");
    }
}
