package carousel.service.sam.internal.singleton.placement;

import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.Optional;

/**
 * How far one singleton has followed a stored maintenance request.
 *
 * @param explanation sentences about the singleton's state; empty if it has followed
 */
record ChangeOutcome(Stage stage, String explanation) {
    static final ChangeOutcome DONE = new ChangeOutcome(Stage.DONE, "");

    /** The stages, from the worst to the best. */
    enum Stage {
        /** Waiting is pointless. */
        FAILED,
        /** The singleton is stopping or starting. */
        MOVING,
        /** The singleton is healthy, but lacks something, such as its address. */
        INCOMPLETE,
        DONE
    }

    /**
     * Judges a singleton by the delivered reports.
     *
     * @param revision the revision of the change, which is lower than the token of each instance that started after it
     */
    static ChangeOutcome of(MaintenanceRequest request, long revision, String name, Placement placement) {
        PlacementView view = placement.view();
        SingletonStatus status = placement.status().reported(name);
        int ownerId = status.ownerNodeId();
        boolean needsService = needsService(request, name, view);
        String state = "The singleton " + name + " " + status.describe(view.describe(ownerId)) + ".";
        String failures = view.lastFailures(name, view.entries(name).keySet());
        if (ownerId == 0) {
            String explanation = state + " " + status.waitReason() + failures;
            if (placement.status().isStartExpected(name)) {
                return new ChangeOutcome(Stage.MOVING, explanation);
            }
            // The success of "disable" is the signal to repair the disk.
            Optional<Integer> absent = placement.awaitedNode(name);
            if (request.action() == Action.DISABLE && absent.isPresent()) {
                return new ChangeOutcome(
                        Stage.MOVING, view.describe(absent.get()) + " is absent, and may still run " + name + ".");
            }
            return needsService ? new ChangeOutcome(Stage.FAILED, explanation) : DONE;
        }
        Progress progress = view.progress(name, ownerId);
        boolean isLeaving = view.reports().containsKey(ownerId)
                && !view.reasonToStop(name, ownerId, status.fencingToken()).isEmpty();
        if (!isLeaving && !needsService) {
            return DONE;
        }
        if (!progress.blocker().isEmpty()) {
            return new ChangeOutcome(Stage.FAILED, state + " " + progress.blocker());
        }
        if (isLeaving) {
            return new ChangeOutcome(Stage.MOVING, state);
        }
        if (request.action() == Action.MOVE && ownerId != request.nodeId()) {
            return new ChangeOutcome(
                    Stage.FAILED, state + " It has not started on " + view.describe(request.nodeId()) + "." + failures);
        }
        if (status.phase() == Phase.RUNNING) {
            return progress.lacksNothing()
                    ? DONE
                    : new ChangeOutcome(Stage.INCOMPLETE, state + " " + progress.pending());
        }
        // A node that has given up gets the singleton again only after all other candidates have tried.
        Entry owner = view.entries(name).get(ownerId);
        return owner != null && owner.crashLoopToken() > revision
                ? new ChangeOutcome(Stage.FAILED, state + " It has failed there repeatedly." + failures)
                : new ChangeOutcome(Stage.MOVING, state + failures);
    }

    /** Returns whether the request succeeds only if the singleton provides its service. */
    private static boolean needsService(MaintenanceRequest request, String name, PlacementView view) {
        return switch (request.action()) {
            case ENABLE, UNFREEZE -> true;
            case MOVE -> request.nodeId() != 0;
            case STANDBY -> !view.modes().forbidsStart(name);
            case UNSTANDBY, DISABLE, FREEZE -> false;
        };
    }
}
