package carousel.service.sam.internal.singleton.placement;

import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.Map;
import java.util.Set;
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

    ShutdownView shutdowns() {
        placement.checkQuorum();
        PlacementView view = placement.view();
        Map<Integer, Shutdown> reported = new TreeMap<>();
        view.reports().forEach((nodeId, report) -> {
            if (report.proven() != null) {
                reported.put(nodeId, report.shutdown());
            }
        });
        return new ShutdownView(view.settings(), Set.copyOf(view.quorum().members()), reported);
    }

    /** Returns for each singleton whether this node would take it over. */
    Map<String, Candidacy> candidacies() {
        Map<String, Candidacy> candidacies = new TreeMap<>();
        placement.names().forEach(name -> candidacies.put(name, candidacy(name)));
        return candidacies;
    }

    private Candidacy candidacy(String name) {
        Slot slot = placement.slot(name);
        Candidacy own = placement.candidacy(slot);
        PlacementView view = placement.view();
        if (own.isIntended()) {
            return own;
        }
        if (slot.isStarted) {
            return new Candidacy(Candidacy.State.USABLE, ""); // what an owner lacks is a problem of its own
        }
        return view.blockingNode(name, nodeId -> true)
                .map(nodeId -> new Candidacy(
                        Candidacy.State.UNAVAILABLE, view.describe(nodeId) + " has one of its parts active."))
                .orElse(own);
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
