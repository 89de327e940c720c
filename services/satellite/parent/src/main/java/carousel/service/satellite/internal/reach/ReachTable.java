package carousel.service.satellite.internal.reach;

import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Reach;
import carousel.service.satellite.internal.roster.Roster;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds each parent's {@link Reach} of each satellite, and sends this parent's changes to the others. The tables of two
 * parents can differ for a second, so they must never change the {@link Roster} directly. Use it on the event loop only.
 */
public final class ReachTable {
    /** The results of one parent. A satellite without an entry is untested. */
    private static final class Results {
        final Map<Integer, Reach> bySatellite = new HashMap<>();
        int failures;

        /** Returns whether the entry has changed. */
        boolean put(int satellite, Reach reach) {
            Reach replaced =
                    reach == Reach.UNTESTED ? bySatellite.remove(satellite) : bySatellite.put(satellite, reach);
            Reach before = replaced == null ? Reach.UNTESTED : replaced;
            failures += (reach.hasFailed() ? 1 : 0) - (before.hasFailed() ? 1 : 0);
            return before != reach;
        }

        int successes() {
            return bySatellite.size() - failures;
        }
    }

    private final int nodeId;
    private final Roster roster;
    private final Results own = new Results();
    private final Map<Integer, Results> others = new HashMap<>();
    private final Map<Integer, Reach> unsent = new TreeMap<>();
    private boolean isFullReportDue;

    public ReachTable(int nodeId, Roster roster) {
        this.nodeId = nodeId;
        this.roster = roster;
    }

    /**
     * Returns whether a parent can connect to a satellite. The choice of a successor, the check of a move and the node's
     * offer all use this one function.
     */
    Reach of(int parent, int satellite) {
        if (roster.holder(satellite) == parent) {
            return Reach.CONFIRMED;
        }
        Results results = parent == nodeId ? own : others.get(parent);
        if (results == null) {
            return Reach.UNTESTED;
        }
        // A wrong secret concerns all satellites, but a parent tests only its share of them.
        boolean mostlyFails = results.failures > results.successes() + roster.heldCount(parent);
        return results.bySatellite.getOrDefault(satellite, mostlyFails ? Reach.DOUBTFUL : Reach.UNTESTED);
    }

    void setOwn(int satellite, Reach reach) {
        if (own.put(satellite, reach)) {
            unsent.put(satellite, reach);
        }
    }

    public void received(int sender, Notice.Reaches notice) {
        if (sender == nodeId) {
            return; // the own results are newer
        }
        if (notice.isComplete()) {
            others.remove(sender);
        }
        Results results = others.computeIfAbsent(sender, _ -> new Results());
        notice.bySatellite().forEach(results::put);
    }

    /** Forgets the parents that have left. The next notice has all results, because a new parent needs them. */
    public void parentsChanged(Collection<Integer> left) {
        left.forEach(others::remove);
        isFullReportDue = true;
    }

    /** Sends the changes since the last call. A cluster at rest causes no traffic. */
    public void flush(Consumer<Notice> parents) {
        if (roster.isParent(nodeId) && (isFullReportDue || !unsent.isEmpty())) {
            Notice notice =
                    new Notice.Reaches(isFullReportDue, new TreeMap<>(isFullReportDue ? own.bySatellite : unsent));
            isFullReportDue = false;
            unsent.clear();
            parents.accept(notice);
        }
    }
}
