package carousel.service.satellite.internal.move;

import carousel.service.satellite.internal.roster.Roster;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the satellites that have moved to this parent, until the roster shows that. This parent claims a satellite only
 * after the previous one has released it. Otherwise a state that the previous parent has already queued would win the
 * satellite back. Use it on the event loop only.
 */
public final class Claims {
    private final int nodeId;
    private final Roster roster;
    private final Set<Integer> unconfirmed = new HashSet<>();
    private final Set<Integer> unclaimed = new HashSet<>();

    public Claims(int nodeId, Roster roster) {
        this.nodeId = nodeId;
        this.roster = roster;
    }

    public void arrived(int satellite) {
        unconfirmed.add(satellite);
        unclaimed.add(satellite);
    }

    public boolean isUnclaimed(int satellite) {
        return unclaimed.contains(satellite);
    }

    /** Returns true once, when the caller must claim a satellite that is connected to this parent. */
    public boolean takeDue(int satellite) {
        return roster.holder(satellite) == 0 && unclaimed.remove(satellite);
    }

    /** Returns whether the roster has yet to show a satellite's arrival, and so must not decide about its connection. */
    public boolean isRosterOutdated(int satellite) {
        if (roster.holder(satellite) == nodeId) {
            forget(satellite);
        }
        return unconfirmed.contains(satellite);
    }

    public void forget(int satellite) {
        unconfirmed.remove(satellite);
        unclaimed.remove(satellite);
    }
}
