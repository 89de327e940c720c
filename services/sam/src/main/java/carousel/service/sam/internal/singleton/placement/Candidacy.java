package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;

/**
 * Whether this node is a usable successor for a singleton. The {@link Placement} reports its entry from this value, and
 * the status takes its prediction from it.
 *
 * @param reason a sentence about why the node is not usable, or an empty string
 */
public record Candidacy(State state, String reason) {
    public enum State {
        /** The node runs the singleton, or lacks nothing to start it. */
        USABLE,
        /** The node keeps its rank, and the others wait for it. */
        BUSY,
        /** The node has no evidence for something that the service needs. A failover prefers a usable node. */
        DOUBTFUL,
        /** The node lacks something. It is a candidate only if no node is usable, because the check may be wrong. */
        UNFIT,
        /** A fault keeps the node from starting the singleton. */
        UNAVAILABLE,
        /** An administrator has put the node in standby, or stops it. */
        OUT_OF_SERVICE,
        /** The singleton is not meant for this node. */
        EXCLUDED
    }

    static Candidacy of(Slot slot, PlacementView view, boolean isConnected, boolean isLeaving) {
        LocalState local = slot.local;
        Progress progress = local.progress();
        if (view.settings().isWitness() || local.isExcluded()) {
            return new Candidacy(State.EXCLUDED, "The singleton is not meant for that node.");
        }
        if (isLeaving) {
            return new Candidacy(State.OUT_OF_SERVICE, "Its supervisor is stopping.");
        }
        if (view.modes().isStandby(view.settings().nodeId())) {
            return new Candidacy(State.OUT_OF_SERVICE, "It is in standby.");
        }
        if (!isConnected) {
            return new Candidacy(State.UNAVAILABLE, "It lacks quorum, or its supervisor has not joined the others.");
        }
        if (local.availability() == Availability.UNAVAILABLE || local.availability() == Availability.UNCOORDINATED) {
            return new Candidacy(
                    State.UNAVAILABLE,
                    progress.lacksNothing()
                            ? "The application is stopped or has failed, or the node lacks a watchdog."
                            : progress.pending());
        }
        if (local.isUnfit()) {
            return new Candidacy(State.UNFIT, progress.pending());
        }
        if (slot.isStarted) {
            return new Candidacy(State.USABLE, "");
        }
        if (local.availability() == Availability.BUSY) {
            return new Candidacy(State.BUSY, "It still examines its host, or waits after a failure.");
        }
        return new Candidacy(progress.lacksNothing() ? State.USABLE : State.DOUBTFUL, progress.pending());
    }

    /** Returns whether the node is no successor because an administrator wants that, and not because of a fault. */
    public boolean isIntended() {
        return state == State.OUT_OF_SERVICE || state == State.EXCLUDED;
    }

    /**
     * Returns whether the node reports that it is no candidate. A node withdraws instead of ranking lower, because all
     * releases must rank the candidates alike.
     */
    boolean withdraws(String name, Slot slot, PlacementView view) {
        return switch (state) {
            case USABLE, BUSY -> false;
            case DOUBTFUL -> isFailover(name, slot, view) && hasBetterPeer(name, view);
            case UNFIT -> !(view.isMoveForced(name) && isDestination(name, slot, view)) && hasBetterPeer(name, view);
            case UNAVAILABLE, OUT_OF_SERVICE, EXCLUDED -> true;
        };
    }

    private static boolean hasBetterPeer(String name, PlacementView view) {
        return !view.modes().isOn(Kind.FROZEN, name) && view.hasFitPeer(name);
    }

    /** A node has brief doubts after each start and stop. They must not redirect a first start, a restart or a move. */
    private static boolean isFailover(String name, Slot slot, PlacementView view) {
        return slot.newestToken != 0
                && !slot.isIncumbent
                && !isDestination(name, slot, view)
                && !view.runsElsewhere(name);
    }

    /** Returns whether a move to this node has yet to start an instance. */
    private static boolean isDestination(String name, Slot slot, PlacementView view) {
        Setting move = view.move(name);
        return move.value() == view.settings().nodeId() && slot.newestToken < move.revision();
    }
}
