package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import carousel.api.maglev.VirtualAddress;
import org.jspecify.annotations.Nullable;

/**
 * A virtual address with its pool.
 *
 * @param lastResort the fallback pool, which gets new flows while no backend of the pool can; null for none
 * @param salt distinguishes flows of different services that have the same hash because only some fields are hashed
 * @param traffic the packet and byte counters, kept across states under the address's name
 * @param counts the event counters, kept in the same way
 * @param drops the drop counters, kept in the same way
 */
record Service(
        VirtualAddress address,
        TargetPool pool,
        @Nullable TargetPool lastResort,
        long salt,
        Traffic traffic,
        Tally<ServiceCount> counts,
        Tally<DropReason> drops) {
    /** Returns whether the target is in the fallback pool, that is, another cluster's balancer. */
    boolean isElsewhere(Target target) {
        return lastResort != null && target.pool.equals(lastResort.name());
    }
}
