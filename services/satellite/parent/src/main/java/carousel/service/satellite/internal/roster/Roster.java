package carousel.service.satellite.internal.roster;

import carousel.service.satellite.internal.config.Satellite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Assigns satellites to parents. Every parent keeps a roster and applies the same messages in the same order, so all
 * reach the same result without negotiation. An unassigned satellite goes to a preferred parent, or else to the parent
 * with the fewest satellites. An orphan, whose parent has left, goes to the parent that has a standby connection to it,
 * as long as the load stays even.
 */
public final class Roster {
    private SortedMap<Integer, Satellite> satellites;
    private final SortedSet<Integer> parents = new TreeSet<>();
    /** The parents that have reported their state since the last parent joined. */
    private final Set<Integer> known = new HashSet<>();

    private final Set<Integer> draining = new HashSet<>();
    /**
     * The parents that report a connection to each satellite, the latest last. All are kept, so that a late message
     * from one parent cannot undo another parent's report.
     */
    private final Map<Integer, List<Integer>> claims = new HashMap<>();
    /** Each satellite's current parent: the one that most recently reported a connection to it. */
    private final Assignment holders = new Assignment(this::markChanged);
    /**
     * The parent that is to connect to each unassigned satellite. Cleared whenever a parent reports its state, so that
     * all rosters agree from then on, whatever they held before.
     */
    private final Assignment connectors = new Assignment(this::markChanged);
    /** The satellites whose parent has just left. Cleared together with {@code connectors}. */
    private final SortedSet<Integer> orphans = new TreeSet<>();

    /** The requested parent of each satellite that is being moved. */
    private final Map<Integer, Integer> requestedParents = new HashMap<>();
    /** The parents that failed to reach each satellite. Cleared together with {@code connectors}. */
    private final Map<Integer, Set<Integer>> unable = new HashMap<>();

    /** The satellites that may lack both a holder and a connector. All others have one of the two. */
    private final SortedSet<Integer> unplaced = new TreeSet<>();
    /** The satellites whose assignment or configuration has changed since {@link #takeChanged}. */
    private SortedSet<Integer> changed = new TreeSet<>();

    public Roster(SortedMap<Integer, Satellite> satellites) {
        this.satellites = satellites;
        satellites.keySet().forEach(this::markChanged);
    }

    /** Replaces the configured satellites. A call of {@link #state} must follow. */
    public void configure(SortedMap<Integer, Satellite> newSatellites) {
        changed.addAll(satellites.keySet());
        satellites = newSatellites;
        satellites.keySet().forEach(this::markChanged);
    }

    private void markChanged(int satellite) {
        unplaced.add(satellite);
        changed.add(satellite);
    }

    public SortedMap<Integer, Satellite> satellites() {
        return satellites;
    }

    /** Returns the satellite with this id, or null if it is not configured. */
    public @Nullable Satellite satellite(int nodeId) {
        return satellites.get(nodeId);
    }

    /**
     * Sets the current parents and frees the satellites of those that left.
     *
     * @param hasNewParent whether a parent has joined, in which case every parent reports its state again
     */
    public void parents(Collection<Integer> present, boolean hasNewParent) {
        if (!parents.equals(new TreeSet<>(present))) {
            unable.clear(); // forget failed attempts, because the network may have changed
        }
        parents.clear();
        parents.addAll(present);
        // The rosters disagree about the satellites of a parent that has left before it reported its state.
        holders.asMap().forEach((satellite, holder) -> {
            if (!parents.contains(holder) && known.contains(holder)) {
                orphans.add(satellite);
            }
        });
        if (hasNewParent) {
            known.clear();
            requestedParents.clear();
        }
        known.retainAll(parents);
        draining.retainAll(parents);
        for (int satellite : List.copyOf(claims.keySet())) {
            List.copyOf(claims.getOrDefault(satellite, List.of())).stream()
                    .filter(parent -> !parents.contains(parent))
                    .forEach(parent -> unclaim(parent, satellite));
        }
        connectors.removeParents(connector -> !parents.contains(connector));
        requestedParents.values().retainAll(parents);
    }

    /** Replaces everything known about a parent with its reported state. */
    public void state(int parent, boolean isDraining, Collection<Integer> held) {
        known.add(parent);
        connectors.removeParents(connector -> true);
        orphans.clear();
        unable.clear();
        List.copyOf(claims.keySet()).forEach(satellite -> unclaim(parent, satellite));
        held.forEach(satellite -> claim(parent, satellite));
        drain(parent, isDraining);
    }

    /** Sets whether a parent is draining, that is, handing over its satellites and accepting no new ones. */
    public void drain(int parent, boolean isDraining) {
        if (isDraining) {
            draining.add(parent);
            connectors.removeParents(connector -> connector == parent);
        } else {
            draining.remove(parent);
        }
    }

    public void held(int parent, int satellite) {
        claim(parent, satellite);
        connectors.remove(satellite);
        requestedParents.remove(satellite);
        unable.remove(satellite);
    }

    /**
     * Records that a parent has released a satellite.
     *
     * @param next the requested new parent; 0 for any
     */
    public void released(int parent, int satellite, int next) {
        unclaim(parent, satellite);
        if (parents.contains(next)) {
            requestedParents.put(satellite, next);
        }
    }

    private void claim(int parent, int satellite) {
        List<Integer> all = claims.computeIfAbsent(satellite, _ -> new ArrayList<>());
        all.remove(/* element */ (Integer) parent);
        all.add(parent);
        holders.put(satellite, parent);
    }

    private void unclaim(int parent, int satellite) {
        List<Integer> all = claims.getOrDefault(satellite, new ArrayList<>());
        all.remove(/* element */ (Integer) parent);
        if (all.isEmpty()) {
            claims.remove(satellite);
            holders.remove(satellite);
        } else {
            holders.put(satellite, all.get(all.size() - 1));
        }
    }

    void markUnable(int parent, int satellite) {
        unable.computeIfAbsent(satellite, _ -> new HashSet<>()).add(parent);
        requestedParents.remove(satellite, parent);
        if (connector(satellite) == parent) {
            connectors.remove(satellite);
        }
    }

    /** Returns whether a parent has given up a satellite since that was last connected. */
    public boolean isUnable(int parent, int satellite) {
        return unable.getOrDefault(satellite, Set.of()).contains(parent);
    }

    public SortedSet<Integer> parents() {
        return new TreeSet<>(parents);
    }

    public boolean isParent(int node) {
        return parents.contains(node);
    }

    /** Returns whether only drained parents would be left without this one. They then take its satellites. */
    public boolean areAllDrainedExcept(int parent) {
        return parents.stream().allMatch(other -> other == parent || draining.contains(other));
    }

    /** Returns whether the parent has reported its state. */
    boolean isKnown(int parent) {
        return known.contains(parent);
    }

    /**
     * Returns whether all parents have reported their state. Until then no parent connects to or releases a satellite.
     */
    public boolean isComplete() {
        return !parents.isEmpty() && known.containsAll(parents);
    }

    /** Returns the satellite's parent, or 0 if it has none. */
    public int holder(int satellite) {
        return holders.parentOf(satellite);
    }

    /** Returns the parent that is to connect to the satellite, or 0. */
    public int connector(int satellite) {
        return connectors.parentOf(satellite);
    }

    /** Returns the parent to which the satellite is being moved, or 0. */
    public int requestedParent(int satellite) {
        return requestedParents.getOrDefault(satellite, 0);
    }

    public boolean isDraining(int parent) {
        return draining.contains(parent);
    }

    /** Returns the parent of each satellite that has one. */
    public SortedMap<Integer, Integer> holders() {
        return new TreeMap<>(holders.asMap());
    }

    /** Returns the number of satellites that are connected to this parent. */
    public int heldCount(int parent) {
        return holders.count(parent);
    }

    /** Returns the satellites that are connected or assigned to this parent. No other parent tries to take them. */
    public SortedSet<Integer> of(int parent) {
        chooseConnectors();
        SortedSet<Integer> assigned = new TreeSet<>(satellites.keySet());
        assigned.removeIf(satellite -> !isAssigned(satellite, parent));
        return assigned;
    }

    /** Returns whether a configured satellite is connected to this parent, or this parent is to connect to it. */
    public boolean isAssigned(int satellite, int parent) {
        int holder = holder(satellite);
        return (holder != 0 ? holder : connector(satellite)) == parent && satellites.containsKey(satellite);
    }

    /** Returns the satellites whose assignment or configuration has changed since the last call. */
    public SortedSet<Integer> takeChanged() {
        SortedSet<Integer> taken = changed;
        changed = new TreeSet<>();
        return taken;
    }

    /**
     * Assigns the free satellites, if the roster is complete. The result depends on the loads, so every parent must call
     * it after every message.
     */
    public void chooseConnectors() {
        if (!isComplete()) {
            return;
        }
        int share = satellites.size() / Math.max(1, parents.size() - draining.size());
        for (int id : orphans) {
            Satellite orphan = satellites.get(id);
            int standby = orphan != null && isFree(id) && !requestedParents.containsKey(id) ? standby(orphan) : 0;
            if (standby != 0 && load(standby) < share) {
                connectors.put(id, standby);
            }
        }
        orphans.clear();
        for (int id : List.copyOf(unplaced)) {
            Satellite satellite = satellites.get(id);
            if (satellite != null && isFree(id)) {
                connectors.put(id, next(satellite));
            }
        }
        unplaced.clear();
    }

    private boolean isFree(int satellite) {
        return holder(satellite) == 0 && connector(satellite) == 0;
    }

    /**
     * Returns the parent that keeps a standby connection to the satellite, or 0 if there is none. Of the other parents
     * that accept satellites, it is the one with the highest rendezvous hash, so the choice is stable when a third
     * parent leaves.
     */
    private int standby(Satellite satellite) {
        int holder = holder(satellite.nodeId());
        int standby = 0;
        long highest = -1;
        for (int parent : parents) {
            long weight = satellite.weight(parent);
            if (parent != holder && !draining.contains(parent) && weight > highest) {
                standby = parent;
                highest = weight;
            }
        }
        return standby;
    }

    /** Returns the number of satellites that a parent holds or is to connect to. */
    private int load(int parent) {
        return holders.count(parent) + connectors.count(parent);
    }

    private int next(Satellite satellite) {
        Integer chosen = requestedParents.get(satellite.nodeId());
        if (chosen != null) {
            return chosen;
        }
        Set<Integer> failed = unable.getOrDefault(satellite.nodeId(), Set.of());
        List<Integer> candidates = parents.stream()
                .filter(parent -> !draining.contains(parent) && !failed.contains(parent))
                .toList();
        if (candidates.isEmpty()) { // retrying a parent that failed is better than having none
            candidates = parents.stream()
                    .filter(parent -> !draining.contains(parent) || draining.containsAll(parents))
                    .toList();
        }
        List<Integer> preferred =
                candidates.stream().filter(satellite.parents()::contains).toList();
        return (preferred.isEmpty() ? candidates : preferred)
                .stream().min(byLoad(this::load)).orElseThrow();
    }

    private static Comparator<Integer> byLoad(ToIntFunction<Integer> load) {
        return Comparator.comparingInt(load).thenComparingInt(parent -> parent);
    }

    /**
     * Returns the fewest moves that even out the parents' numbers of satellites, to a difference of at most one. The
     * result maps each satellite to move to its new parent. Satellites with preferred parents are not moved.
     */
    public SortedMap<Integer, Integer> spread() {
        Map<Integer, Integer> load = new HashMap<>();
        parents.stream().filter(parent -> !draining.contains(parent)).forEach(parent -> load.put(parent, load(parent)));
        Map<Integer, Deque<Integer>> movable = new HashMap<>();
        for (Satellite satellite : satellites.values()) {
            int holder = holder(satellite.nodeId());
            if (load.containsKey(holder) && satellite.parents().isEmpty()) {
                movable.computeIfAbsent(holder, _ -> new ArrayDeque<>()).add(satellite.nodeId());
            }
        }
        Comparator<Integer> byLoad = byLoad(parent -> load.getOrDefault(parent, 0));
        SortedMap<Integer, Integer> moves = new TreeMap<>();
        while (!movable.isEmpty()) {
            Map.Entry<Integer, Deque<Integer>> busiest =
                    Collections.max(movable.entrySet(), Map.Entry.comparingByKey(byLoad));
            int idlest = Collections.min(load.keySet(), byLoad);
            if (load.getOrDefault(busiest.getKey(), 0) - load.getOrDefault(idlest, 0) <= 1) {
                break;
            }
            moves.put(busiest.getValue().removeLast(), idlest);
            load.merge(busiest.getKey(), -1, Integer::sum);
            load.merge(idlest, 1, Integer::sum);
            movable.values().removeIf(Deque::isEmpty);
        }
        return moves;
    }
}
