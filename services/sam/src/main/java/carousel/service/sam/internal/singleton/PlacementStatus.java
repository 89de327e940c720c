package carousel.service.sam.internal.singleton;

import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.PlacementReport.Entry;
import java.util.Map;
import java.util.TreeMap;

/** Describes where the singletons of a {@link Placement} run, and why they wait. It is used on the placement's loop. */
final class PlacementStatus {
    private final Placement placement;

    PlacementStatus(Placement placement) {
        this.placement = placement;
    }

    Map<String, SingletonStatus> all() {
        Map<String, SingletonStatus> statuses = new TreeMap<>();
        for (String name : placement.names()) {
            statuses.put(name, of(name, placement.all(name, placement.slot(name))));
        }
        return statuses;
    }

    /** Returns the status of a singleton according to the delivered reports. This node need not have it. */
    SingletonStatus reported(String name) {
        return of(name, placement.view().entries(name));
    }

    /** Returns whether a singleton without an owner is going to start, according to the delivered reports. */
    boolean isStartExpected(String name) {
        PlacementView view = placement.view();
        return placement.lastingObstacle(name, placement.slot(name), false).isEmpty()
                && view.bestCandidate(name, view.entries(name)).isPresent();
    }

    /** Returns why this node cannot start a frozen singleton once its own instance has exited, or an empty string. */
    String reasonNotToStartFrozen(String name) {
        placement.checkQuorum();
        Slot slot = placement.slot(name);
        String reason = MaintenanceRules.reasonNotToStartFrozen(name, slot, placement.view());
        return reason.isEmpty() && !slot.isStarted ? placement.lastingObstacle(name, slot, true) : reason;
    }

    /** Returns for each singleton why this node could not take it over, or an empty string. */
    Map<String, String> takeoverObstacles() {
        Map<String, String> obstacles = new TreeMap<>();
        placement.names().forEach(name -> obstacles.put(name, takeoverObstacle(name)));
        return obstacles;
    }

    private String takeoverObstacle(String name) {
        PlacementView view = placement.view();
        int localId = view.settings().nodeId();
        Map<Integer, Entry> entries = view.entries(name);
        Entry own = entries.get(localId);
        if (own == null) {
            return "Its supervisor has not joined the others.";
        }
        if (own.isStarted()) {
            return "";
        }
        for (Map.Entry<Integer, Entry> node : entries.entrySet()) {
            if (node.getValue().availability() == Availability.UNCOORDINATED
                    && !view.hasAbandoned(name, node.getKey())) {
                return view.describe(node.getKey()) + " has one of its parts active.";
            }
        }
        String pending = view.progress(name, localId).pending();
        if (!pending.isEmpty() || own.availability() == Availability.READY) {
            return pending;
        }
        return own.availability() == Availability.BUSY
                ? "It still examines its host, or waits after a failure."
                : "The application is stopped or has failed, or the node lacks quorum or a watchdog.";
    }

    private SingletonStatus of(String name, Map<Integer, Entry> entries) {
        Slot slot = placement.slot(name);
        PlacementView view = placement.view();
        for (Map.Entry<Integer, Entry> node : entries.entrySet()) {
            if (node.getValue().isStarted()) {
                int ownerId = node.getKey();
                boolean isLocal = ownerId == view.settings().nodeId() && slot.isStarted;
                Phase phase = isLocal ? slot.progress().phase() : view.phase(name, ownerId);
                return new SingletonStatus(ownerId, node.getValue().claimToken(), "", phase);
            }
        }
        String reason = placement.obstacle(name, slot);
        if (reason.isEmpty()) {
            reason = (placement.startsFrozen(name, slot)
                            ? placement.bestCandidate(name, slot)
                            : view.bestCandidate(name, entries))
                    .map(nodeId -> view.describe(nodeId) + " starts it next.")
                    .orElseGet(() -> view.reasonForNoCandidate(entries.keySet()));
        }
        return new SingletonStatus(0, 0, reason);
    }
}
