package carousel.spring;

import carousel.blocks.Coordinator;
import carousel.blocks.CoordinatorStatus;
import carousel.embedded.ClusterNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToLongFunction;

/** Publishes a node's {@link CoordinatorStatus} as meters. Reading them never blocks. */
final class NodeMetrics implements MeterBinder {
    private final Coordinator coordinator;

    NodeMetrics(ClusterNode node) {
        coordinator = node.coordinator();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge("available", "1 if the node serves operations, otherwise 0", status -> status.available() ? 1 : 0)
                .register(registry);
        gauge("voters", "Members that vote", status -> status.voters().size()).register(registry);
        gauge("voters.reachable", "Voters that count toward the majority", NodeMetrics::reachableVoters)
                .register(registry);
        gauge("failures.tolerable", "Voters that may still fail", CoordinatorStatus::tolerableFailures)
                .register(registry);
        gauge("state.size", "Size of all maps and counters", CoordinatorStatus::stateBytes)
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
        gauge("state.limit", "Limit on the size of all maps and counters", CoordinatorStatus::maxStateBytes)
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
        gauge("locks.held", "Locks and leaderships that the node holds", CoordinatorStatus::heldLocks)
                .register(registry);
        gauge("locks.waiting", "Lock requests and candidates that wait", CoordinatorStatus::waitingLockRequests)
                .register(registry);
        gauge("operations.pending", "Operations in flight", CoordinatorStatus::pendingOperations)
                .register(registry);

        operations("completed", CoordinatorStatus::completedOperations).register(registry);
        operations("not_applied", CoordinatorStatus::notAppliedOperations).register(registry);
        operations("unknown", CoordinatorStatus::unknownOperations).register(registry);
        counter("locks.acquired", "Locks and leaderships granted to the node", CoordinatorStatus::acquiredLocks)
                .register(registry);
        counter("locks.lost", "Grants that ended without a release", CoordinatorStatus::lostLocks)
                .register(registry);
        counter("listener.failures", "Calls of listeners that threw", CoordinatorStatus::listenerFailures)
                .register(registry);
    }

    private static int reachableVoters(CoordinatorStatus status) {
        return status.reachableVoters().size();
    }

    private Gauge.Builder<Coordinator> gauge(String name, String description, ToLongFunction<CoordinatorStatus> value) {
        return Gauge.builder("carousel." + name, coordinator, source -> (double) value.applyAsLong(source.status()))
                .description(description);
    }

    private FunctionCounter.Builder<Coordinator> operations(String outcome, ToLongFunction<CoordinatorStatus> value) {
        return counter("operations", "Writes and linearizable reads", value).tag("outcome", outcome);
    }

    private FunctionCounter.Builder<Coordinator> counter(
            String name, String description, ToLongFunction<CoordinatorStatus> value) {
        return FunctionCounter.builder(
                        "carousel." + name, coordinator, source -> (double) value.applyAsLong(source.status()))
                .description(description);
    }
}
