package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.Map;

/** The state of all earlier instances, as a singleton's owner sees it. {@code reservation.sh} reads these names. */
public enum EarlierOwners {
    /** One may still write to the disks. */
    UNKNOWN,
    /** Each has released its disks, or the watchdog's time for it has passed. A paused host can still resume. */
    TIMED_OUT,
    /** All nodes are present, and have reported that they hold nothing. */
    RELEASED;

    /** Returns the state now. {@code isDelaying} is whether this node still waits for the reset of an absent node. */
    static EarlierOwners of(String name, PlacementView view, boolean isDelaying) {
        Map<Integer, Entry> others = view.entries(name);
        others.remove(view.settings().nodeId());
        if (isDelaying
                || !view.quorum().quorate()
                || view.members().isEmpty()
                || !view.reports().keySet().containsAll(view.members())
                || view.reports().values().stream()
                        .anyMatch(report -> report.maintenance().isDelaying())
                || others.values().stream().anyMatch(Entry::mayBeRunning)) {
            return UNKNOWN;
        }
        // A node is busy until it has examined its disks.
        boolean areAllKnown = view.members().containsAll(view.settings().nodeIds())
                && others.values().stream().noneMatch(entry -> entry.availability() == Availability.BUSY);
        return areAllKnown ? RELEASED : TIMED_OUT;
    }
}
