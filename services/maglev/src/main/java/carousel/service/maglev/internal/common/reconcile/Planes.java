package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data planes of this node. A failure of one does not affect the others. Planes may be added, removed and listed on
 * any thread. Call the other methods only on the installer thread.
 */
final class Planes {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** A plane's OSGi service ranking and id. Of two planes with equal rankings, the older one ranks higher. */
    private record Rank(int ranking, long serviceId) {}

    /** Guarded by itself. */
    private final TreeMap<Rank, DataPlane> planes =
            new TreeMap<>(Comparator.comparingInt(Rank::ranking).thenComparingLong(rank -> -rank.serviceId()));

    /** The state that each plane was last given. */
    private final Map<DataPlane, ForwardingState> given = new HashMap<>();

    /** The errors of failed installations that the planes do not report and retry themselves. */
    private final Map<DataPlane, String> failures = new HashMap<>();

    /**
     * The names of the planes that keep forwarding without the node. A removed plane stays in the set, because a
     * stopping node removes a plane's bundle before it decides whether to withdraw its addresses.
     */
    private final Set<String> outliving = new HashSet<>();

    void add(DataPlane plane, int ranking, long serviceId) {
        synchronized (planes) {
            planes.put(new Rank(ranking, serviceId), plane);
        }
    }

    void remove(DataPlane plane) {
        synchronized (planes) {
            planes.values().removeIf(plane::equals);
        }
    }

    /** Returns the planes, lowest ranking first. */
    List<DataPlane> all() {
        synchronized (planes) {
            return List.copyOf(planes.values());
        }
    }

    /**
     * Installs the state in the planes that do not have it yet, and lets all planes repair themselves.
     *
     * @return the status by plane name, highest ranking first
     */
    Map<String, PlaneStatus> reconcile(ForwardingState state) {
        List<DataPlane> present = all();
        given.keySet().retainAll(present);
        failures.keySet().retainAll(present);
        for (DataPlane plane : present) {
            if (!state.equals(given.put(plane, state))) {
                install(plane, state);
            }
        }
        List<Map.Entry<String, PlaneStatus>> statuses = new ArrayList<>();
        for (DataPlane plane : present) {
            PlaneStatus status = reconcile(plane, state);
            statuses.add(Map.entry(plane.name(), status));
            if (status.outlivesNode()) {
                outliving.add(plane.name());
            } else {
                outliving.remove(plane.name());
            }
        }
        Collections.reverse(statuses);
        return statuses.stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, Map.Entry::getValue, (higher, lower) -> higher, LinkedHashMap::new));
    }

    private void install(DataPlane plane, ForwardingState state) {
        try {
            plane.install(state);
            failures.remove(plane);
        } catch (IOException | RuntimeException | LinkageError e) {
            failures.put(plane, String.valueOf(e.getMessage()));
        }
    }

    private PlaneStatus reconcile(DataPlane plane, ForwardingState state) {
        try {
            PlaneStatus status = plane.reconcile(state);
            if (!status.problems().isEmpty()) {
                failures.remove(plane);
            }
            String failure = failures.get(plane);
            return failure == null ? status : PlaneStatus.failed(failure);
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("The data plane {} has failed", plane.name(), e);
            return PlaneStatus.failed("The data plane has failed unexpectedly (" + e + "). Restart its bundle.");
        }
    }

    /** Makes the next {@link #reconcile} repeat the failed installations, because the cause may have been fixed. */
    void retryFailed() {
        given.keySet().removeAll(failures.keySet());
    }

    /** Returns whether a plane would keep forwarding if the node stopped now. */
    boolean outliveNode() {
        return !outliving.isEmpty();
    }

    void stop(ForwardingState state) {
        for (DataPlane plane : all()) {
            try {
                plane.stop(state);
            } catch (IOException | RuntimeException | LinkageError e) {
                LOG.error("Cannot stop the data plane {}: {}", plane.name(), e.getMessage());
            }
        }
    }
}
