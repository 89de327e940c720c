package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.service.maglev.internal.balancer.packet.FlowStore;
import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import carousel.service.maglev.internal.common.agreement.FlowReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the flows of a draining backend move to another balancer, whose lookup table no longer leads to that backend.
 * Each balancer reports these flows in advance, which works because a draining backend gets no new ones. The others put
 * them into their flow tables only when they take over, so that they do not count flows that have long ended.
 * Thread-safe.
 */
public final class DrainingFlows implements ReconcileStep {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** This limits a list to about 700 kB. */
    private static final int MAX_FLOWS = 65_536;

    private static final int FLOWS_PER_MESSAGE = 4096;
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** For this long after a takeover, reports still apply. The backends of a node in standby drain after the move. */
    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** A balancer that has not repeated its list for this long has left or has no such flows. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final Problem TOO_MANY = new Problem(
            "drain",
            "Draining backends have more than " + MAX_FLOWS + " flows, and the others would break if the address moved."
                    + " Keep this node in service until \"carousel maglev flows\" shows fewer.");

    private record Group(LongSupplier nanoTime, Consumer<FlowReport> multicast) {}

    private record Received(List<KnownFlow> flows, long nanos) {}

    private final Supplier<List<DataPlane>> planes;
    private final Runnable requestReconcile;
    private final Object adoptionLock = new Object();
    private volatile @Nullable Group group;

    // Guarded by this.

    private final Map<Integer, Received> received = new HashMap<>();
    private final List<KnownFlow> toAdopt = new ArrayList<>();
    private @Nullable Long takeoverNanos;
    private boolean hasNewMembers;

    // Confined to the installer thread.

    private Set<BackendId> draining = Set.of();
    private long reportedNanos;
    private int reportedCount;

    DrainingFlows(Supplier<List<DataPlane>> planes, Runnable requestReconcile) {
        this.planes = planes;
        this.requestReconcile = requestReconcile;
    }

    /** Sets the clock, and the function that sends a report to the other balancers. It is called on the installer thread. */
    public void connect(LongSupplier nanoTime, Consumer<FlowReport> multicast) {
        group = new Group(nanoTime, multicast);
    }

    private long nowNanos() {
        Group current = group;
        return current == null ? 0 : current.nanoTime().getAsLong();
    }

    /** Keeps another node's report. It does not block. */
    public void delivered(int nodeId, FlowReport report) {
        synchronized (this) {
            Received before = received.get(nodeId);
            List<KnownFlow> flows = report.isFirst() || before == null ? new ArrayList<>() : before.flows();
            if (flows.size() + report.flows().size() > MAX_FLOWS) {
                return;
            }
            flows.addAll(report.flows());
            received.put(nodeId, new Received(flows, nowNanos()));
            if (takeoverNanos == null || nowNanos() - takeoverNanos >= TAKEOVER_NANOS || toAdopt.size() >= MAX_FLOWS) {
                return;
            }
            toAdopt.addAll(report.flows());
        }
        requestReconcile.run();
    }

    /** Repeats this node's report, and adopts the flows of the nodes that have left, because routers move those too. */
    public void membershipChanged(Set<Integer> nodeIds) {
        synchronized (this) {
            hasNewMembers = true;
            dropOutdated();
            received.forEach((nodeId, list) -> toAdopt.addAll(nodeIds.contains(nodeId) ? List.of() : list.flows()));
            received.keySet().retainAll(nodeIds);
        }
        requestReconcile.run();
    }

    /** Adopts the flows of all other nodes. Call it before this node announces a floating address. It may block. */
    public void takeOver() {
        synchronized (this) {
            takeoverNanos = nowNanos();
            dropOutdated();
            received.values().forEach(list -> toAdopt.addAll(list.flows()));
        }
        adopt();
    }

    private synchronized void dropOutdated() {
        received.values().removeIf(list -> nowNanos() - list.nanos() >= MAX_AGE_NANOS);
    }

    private void adopt() {
        // The lock makes a takeover wait for the flows that the installer thread is adding.
        synchronized (adoptionLock) {
            List<KnownFlow> flows;
            synchronized (this) {
                flows = List.copyOf(toAdopt);
                toAdopt.clear();
            }
            int rejected = flows.isEmpty()
                    ? 0
                    : stores().stream().mapToInt(store -> store.adopt(flows)).sum();
            if (rejected > 0) {
                LOG.warn(
                        "Could not take over {} flows of draining backends, which can break. Raise maglev.connections.",
                        rejected);
            }
        }
    }

    private List<FlowStore> stores() {
        return planes.get().stream()
                .filter(FlowStore.class::isInstance)
                .map(FlowStore.class::cast)
                .toList();
    }

    @Override
    public List<Problem> reconcile(AddressReadiness readiness) {
        adopt();
        Set<BackendId> now = drainingBackends(readiness.state());
        boolean isDue = !now.equals(draining) || nowNanos() - reportedNanos >= REPORT_INTERVAL_NANOS;
        synchronized (this) {
            isDue |= hasNewMembers;
            hasNewMembers = false;
        }
        Group current = group;
        if (isDue && current != null) {
            draining = now;
            reportedNanos = nowNanos();
            report(current.multicast());
        }
        return reportedCount > MAX_FLOWS
                        && !readiness.configuration().floating().isEmpty()
                ? List.of(TOO_MANY)
                : List.of();
    }

    private static Set<BackendId> drainingBackends(ForwardingState state) {
        return state.pools().values().stream()
                .filter(pool -> !pool.isTranslated())
                .flatMap(pool -> pool.backends().stream()
                        .filter(backend -> backend.state() == Backend.State.DRAINING)
                        .map(backend -> BackendId.of(pool.name(), backend)))
                .collect(Collectors.toSet());
    }

    private void report(Consumer<FlowReport> multicast) {
        List<KnownFlow> flows = new ArrayList<>();
        if (!draining.isEmpty()) {
            stores().forEach(store -> flows.addAll(store.drainingFlows(MAX_FLOWS + 1)));
        }
        if (flows.isEmpty() && reportedCount > 0) {
            multicast.accept(new FlowReport(true, List.of()));
        }
        reportedCount = flows.size();
        int count = Math.min(flows.size(), MAX_FLOWS);
        for (int from = 0; from < count; from += FLOWS_PER_MESSAGE) {
            multicast.accept(new FlowReport(from == 0, flows.subList(from, Math.min(count, from + FLOWS_PER_MESSAGE))));
        }
    }
}
