package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks the promise of a maintenance request from outside the nodes. From its completion until the opposite request is
 * made, a disabled singleton never starts, a frozen one starts only on request and is never stopped for a mode, and a
 * node in standby starts nothing.
 */
final class MaintenanceOracle {
    private final Set<Mode> promised = new HashSet<>();

    /** The requests that turn a mode off, counted by mode. A request that overlaps with one promises nothing. */
    private final Map<Mode, Integer> begunOpposites = new HashMap<>();

    private final Map<Mode, Integer> endedOpposites = new HashMap<>();

    private long completedRequests;
    private long frozenStarts;

    /** Whether requests promise anything. They do not if both sides of a partition can be quorate. */
    boolean isEnabled = true;

    /** Makes a request. A client receives its result only if the supervisor is still active. */
    <T> CompletableFuture<T> watch(
            MaintenanceRequest request, BooleanSupplier isActive, Supplier<CompletableFuture<T>> start) {
        Mode mode = MaintenanceRules.modeOf(request);
        if (MaintenanceRules.valueOf(request) == 0) {
            promised.remove(mode);
            begunOpposites.merge(mode, 1, Integer::sum);
            return start.get().whenComplete((result, failure) -> endedOpposites.merge(mode, 1, Integer::sum));
        }
        int ended = endedOpposites.getOrDefault(mode, 0);
        return start.get().whenComplete((result, failure) -> {
            if (failure == null && isActive.getAsBoolean()) {
                completedRequests++;
                if (isEnabled && ended == begunOpposites.getOrDefault(mode, 0)) {
                    promised.add(mode);
                }
            }
        });
    }

    long completedRequests() {
        return completedRequests;
    }

    /** Returns how often a frozen singleton has started at an administrator's request. */
    long frozenStarts() {
        return frozenStarts;
    }

    void starting(String name, int nodeId, boolean isRequested) {
        String start = "Node " + nodeId + " starts " + name + ", although ";
        assertFalse(promised.contains(new Mode(Kind.DISABLED, name)), start + "it is disabled");
        if (promised.contains(new Mode(Kind.FROZEN, name))) {
            assertTrue(isRequested, start + "it is frozen");
            frozenStarts++;
        }
        assertFalse(promised.contains(Mode.standby(nodeId)), start + "the node is in standby");
    }

    void stopping(String name) {
        assertFalse(promised.contains(new Mode(Kind.FROZEN, name)), name + " is stopped, although it is frozen");
    }
}
