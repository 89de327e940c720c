package carousel.service.sam.internal.singleton.placement;

import java.util.Map;
import java.util.Set;

/**
 * How far the ring's members are with their shutdowns.
 *
 * @param ring the members of the ring
 * @param reported the state of each member that takes part in a stop of the cluster, by node id
 */
public record ShutdownView(PlacementSettings settings, Set<Integer> ring, Map<Integer, Shutdown> reported) {}
