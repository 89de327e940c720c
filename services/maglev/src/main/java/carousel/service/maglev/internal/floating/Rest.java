package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingNetwork.Lease;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/**
 * The time after a {@link FloatingPass} that has found everything in order. Until something changes, the node only
 * probes the other nodes and renews its addresses. A rest decides nothing: any other observation ends it, and the next
 * pass handles that. Not thread-safe.
 *
 * @param assignment the assignment on which the pass has acted
 * @param leases the addresses that the pass has put on an interface or left there, with their sections
 * @param intervalMillis the time between two steps. It is that of the passes, so that no failure is detected later
 * @param endNanos when the next pass is due even if nothing changes
 */
record Rest(
        FloatingPass.Memory memory,
        FloatingNetwork network,
        LinkSurvey survey,
        Assignment assignment,
        Map<Lease, FloatingSettings> leases,
        long intervalMillis,
        long endNanos) {
    /** Sends the probes and renewals that are due. Returns false if a pass is needed instead. */
    boolean keep(Function<FloatingSettings, Lifetime> lifetimes, long nowNanos) throws IOException {
        if (nowNanos - endNanos >= 0 || network.refresh(nowNanos) || !memory.isUndisturbed()) {
            return false;
        }
        for (Map.Entry<Lease, FloatingSettings> lease : leases.entrySet()) {
            Lifetime lifetime = lifetimes.apply(lease.getValue());
            if (memory.leases.isDue(lease.getKey(), lifetime, nowNanos)) {
                network.renew(lease.getKey(), lifetime.seconds());
                memory.leases.renewed(lease.getKey(), lifetime, nowNanos);
            }
        }
        survey.repeatProbes(memory.budget, nowNanos);
        // A pass could not send the remaining probes any sooner than the next step.
        var _ = memory.budget.send(nowNanos);
        return true;
    }
}
