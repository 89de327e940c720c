package carousel.api.internal.maintenance;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The maintenance modes of the cluster, as one node knows them. The collections are sorted and unmodifiable.
 *
 * @param standbyNodeIds the nodes that must run no singleton, own no floating address and get no new flows as a backend
 * @param disabled the singletons that must run on no node
 * @param frozen the singletons that are neither restarted nor moved
 * @param preferredNodeIds for each singleton that an administrator has moved, the node that it was moved to
 */
public record MaintenanceState(
        Set<Integer> standbyNodeIds, Set<String> disabled, Set<String> frozen, Map<String, Integer> preferredNodeIds) {
    /** The state of a cluster in normal operation. */
    public static final MaintenanceState NONE = new MaintenanceState(Set.of(), Set.of(), Set.of(), Map.of());

    /** Copies the collections. */
    public MaintenanceState {
        standbyNodeIds = Collections.unmodifiableSet(new TreeSet<>(standbyNodeIds));
        disabled = Collections.unmodifiableSet(new TreeSet<>(disabled));
        frozen = Collections.unmodifiableSet(new TreeSet<>(frozen));
        preferredNodeIds = Collections.unmodifiableMap(new TreeMap<>(preferredNodeIds));
    }

    /** Returns whether a node is in standby. */
    public boolean isStandby(int nodeId) {
        return standbyNodeIds.contains(nodeId);
    }
}
