package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.packet.counter.EnumCounters;
import carousel.service.maglev.internal.balancer.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.balancer.packet.counter.TrafficCounters;
import org.jspecify.annotations.Nullable;

/**
 * A virtual address with its pool.
 *
 * @param fallback the pool that gets new flows while no backend of {@code pool} can take them; null for none
 * @param clientPrefix null if the address has no affinity
 * @param traffic the packet and byte counters, which survive configuration changes
 * @param counts the event counters, which also survive them
 * @param drops the drop counters, which also survive them
 */
public record VirtualService(
        VirtualAddress address,
        TargetPool pool,
        @Nullable TargetPool fallback,
        @Nullable ClientPrefix clientPrefix,
        TrafficCounters traffic,
        EnumCounters<ServiceCounter> counts,
        EnumCounters<DropReason> drops) {
    /** Returns whether the target is in the fallback pool, that is, another cluster's balancer. */
    public boolean isFallback(Target target) {
        return fallback != null && target.pool.equals(fallback.name());
    }
}
