package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.LookupTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The backends of a pool with their lookup table.
 *
 * @param targets in the order that the table's slots index
 */
public record TargetPool(String name, List<Target> targets, LookupTable table) {
    /** Returns the backend for a flow hash, or null if no backend accepts new flows. */
    public @Nullable Target select(long hash) {
        int size = table.size();
        return size == 0 ? null : targets.get(table.backend((int) Long.remainderUnsigned(hash, size)));
    }
}
