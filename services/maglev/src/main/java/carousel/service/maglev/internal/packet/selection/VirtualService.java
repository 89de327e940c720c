package carousel.service.maglev.internal.packet.selection;

import carousel.api.maglev.DropReason;
import carousel.api.maglev.VirtualAddress;
import carousel.service.maglev.internal.packet.counter.EnumCounters;
import carousel.service.maglev.internal.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.packet.counter.TrafficCounters;
import org.jspecify.annotations.Nullable;

/**
 * A virtual address with its pool.
 *
 * @param fallback the fallback pool, which gets new flows while no backend of the pool can; null for none
 * @param salt distinguishes flows of different services that have the same hash because only some fields are hashed
 * @param traffic the packet and byte counters, kept across states under the address's name
 * @param counts the event counters, kept in the same way
 * @param drops the drop counters, kept in the same way
 */
public record VirtualService(
        VirtualAddress address,
        TargetPool pool,
        @Nullable TargetPool fallback,
        long salt,
        TrafficCounters traffic,
        EnumCounters<ServiceCounter> counts,
        EnumCounters<DropReason> drops) {
    /** Returns whether the target is in the fallback pool, that is, another cluster's balancer. */
    public boolean isFallback(Target target) {
        return fallback != null && target.pool.equals(fallback.name());
    }
}
