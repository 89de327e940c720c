package carousel.service.satellite.internal.move;

import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Roster;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which moves improve the placement of satellites. A move either takes a satellite to a parent of a higher
 * {@link Rank}, or reduces the load difference between two parents of the same rank. No sequence of such moves can
 * repeat. An instance is valid until the roster changes.
 *
 * <p>Unreachable satellites are not part of the load, because the parents take turns to retry them.
 */
public final class MovePlanner {
    /** How well a parent suits a satellite, in ascending order. */
    private enum Rank {
        DRAINING,
        ANY,
        PREFERRED,
        PINNED
    }

    /** The load difference that is tolerated between rebalancing runs is 2 plus this fraction of a fair share. */
    private static final int TOLERANCE_DIVISOR = 10;

    private final Roster roster;
    private final Set<Integer> receivers;
    private final Map<Integer, Integer> pins;
    private final Map<Integer, Integer> load = new HashMap<>();
    private final Set<Integer> moved = new HashSet<>();

    /**
     * @param receivers the parents that may take satellites
     * @param pins the parent of each pinned satellite
     */
    public MovePlanner(Roster roster, Set<Integer> receivers, Map<Integer, Integer> pins) {
        this.roster = roster;
        this.receivers = receivers;
        this.pins = pins;
        roster.satellites().keySet().forEach(id -> load.merge(parentOf(id), 1, Integer::sum));
    }

    private int parentOf(int satellite) {
        int holder = roster.holder(satellite);
        if (holder != 0) {
            return holder;
        }
        int requested = roster.requestedParent(satellite);
        return roster.isUnable(requested, satellite) ? 0 : requested;
    }

    /** Counts a move that is planned or in progress as if it were complete. */
    public void assumeMove(int satellite, int target) {
        if (moved.add(satellite)) {
            load.merge(parentOf(satellite), -1, Integer::sum);
            load.merge(target, 1, Integer::sum);
        }
    }

    /** Returns the satellite that the target should take next, or null if no allowed move is an improvement. */
    public @Nullable Satellite next(int target, Predicate<Satellite> isAllowed) {
        // The weight makes parents that choose at the same time choose different satellites.
        return roster.satellites().values().stream()
                .filter(satellite -> isAllowed.test(satellite) && improves(satellite, target))
                .max(Comparator.<Satellite, Boolean>comparing(satellite -> prefers(satellite, target))
                        .thenComparingInt(satellite -> load(roster.holder(satellite.nodeId())))
                        .thenComparingLong(satellite -> satellite.weight(target)))
                .orElse(null);
    }

    /** Returns whether the target lacks more than a few satellites that come and go can explain. */
    public boolean exceedsTolerance(int target) {
        return roster.satellites().values().stream()
                .anyMatch(satellite -> improves(satellite, target)
                        && difference(satellite, target) > 2 + share(satellite, target) / TOLERANCE_DIVISOR);
    }

    /** Returns whether the target suits the satellite better than its parent, whatever their loads are. */
    public boolean prefers(Satellite satellite, int target) {
        return compareToHolder(satellite, target) > 0;
    }

    public boolean improves(Satellite satellite, int target) {
        int id = satellite.nodeId();
        if (roster.holder(id) == 0 || moved.contains(id) || !receivers.contains(target)) {
            return false;
        }
        int comparison = compareToHolder(satellite, target);
        boolean isBetter = comparison == 0
                ? difference(satellite, target) > 1 && load(target) < share(satellite, target)
                : comparison > 0;
        return isBetter
                && receivers.stream().noneMatch(other -> rank(satellite, other).compareTo(rank(satellite, target)) > 0);
    }

    private int compareToHolder(Satellite satellite, int target) {
        return rank(satellite, target).compareTo(rank(satellite, roster.holder(satellite.nodeId())));
    }

    private int difference(Satellite satellite, int target) {
        return load(roster.holder(satellite.nodeId())) - load(target);
    }

    /**
     * Returns the average load, rounded up, of the satellite's parent and the receivers that have the target's rank. A
     * target that took more would have to pass satellites on.
     */
    private int share(Satellite satellite, int target) {
        int holder = roster.holder(satellite.nodeId());
        int total = load(holder);
        int parents = 1;
        for (int parent : receivers) {
            if (parent != holder && rank(satellite, parent) == rank(satellite, target)) {
                total += load(parent);
                parents++;
            }
        }
        return (total + parents - 1) / parents;
    }

    private Rank rank(Satellite satellite, int parent) {
        if (pins.getOrDefault(satellite.nodeId(), 0) == parent) {
            return Rank.PINNED;
        }
        if (roster.isDraining(parent)) {
            return Rank.DRAINING;
        }
        return satellite.parents().contains(parent) ? Rank.PREFERRED : Rank.ANY;
    }

    private int load(int parent) {
        return load.getOrDefault(parent, 0);
    }
}
