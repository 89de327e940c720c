package carousel.api.internal.maglev;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of backends that provide the same service.
 *
 * @param name the unique name of the pool
 * @param backends all backends, including those that receive no new flows, sorted by the bytes of their names. An
 *     unchanged backend is equal to its entry in the next state
 * @param table maps slots to the indexes of backends that are up. If no slot has changed, this is the same object as in
 *     the previous state
 * @param fallback the name of the fallback pool, or null for none. It receives new flows while this pool's table is
 *     empty, and consists of the balancers of another cluster with the same virtual address. Packets are sent there in
 *     GRE with a recursion control of 2. A packet that arrives with this mark is dropped instead of being sent to
 *     another fallback pool
 */
public record Pool(
        String name,
        List<Backend> backends,
        LookupTable table,
        @Nullable String fallback) {
    /**
     * Copies the list and validates the table.
     *
     * @throws IllegalArgumentException if the table refers to a backend that is not in the list
     */
    public Pool {
        backends = List.copyOf(backends);
        if (table.highest() >= backends.size()) {
            throw new IllegalArgumentException("The table of pool " + name + " refers to backend index "
                    + table.highest() + ", but the pool has only " + backends.size() + " backends.");
        }
    }

    /** Creates a pool without a fallback pool. */
    public Pool(String name, List<Backend> backends, LookupTable table) {
        this(name, backends, table, null);
    }

    /** Returns whether the pool uses NAT. Planes without NAT leave the packets for its addresses alone. */
    public boolean isTranslated() {
        return !backends.isEmpty() && backends.get(0).encapsulation() == Backend.Encapsulation.NAT;
    }
}
