package carousel.service.satellite.internal.roster;

import carousel.service.satellite.internal.config.Satellite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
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
    private final TreeMap<Integer, Integer> holders = new TreeMap<>();
    /**
     * The parent that is to connect to each unassigned satellite. Cleared whenever a parent reports its state, so that
     * all rosters agree from then on, whatever they held before.
     */
    private final TreeMap<Integer, Integer> connectors = new TreeMap<>();
    /** The satellites whose parent has just left. Cleared together with {@code connectors}. */
    private final SortedSet<Integer> orphans = new TreeSet<>();

    /** The requested parent of each satellite that is being moved. */
    private final Map<Integer, Integer> requestedParents = new HashMap<>();
    /** The parents that failed to reach each satellite. Cleared together with {@code connectors}. */
    private final Map<Integer, Set<Integer>> unable = new HashMap<>();

    public Roster(SortedMap<Integer, Satellite> satellites) {
        this.satellites = satellites;
    }

    /** Replaces the configured satellites. A call of {@link #state} must follow. */
    public void configure(SortedMap<Integer, Satellite> newSatellites) {
        satellites = newSatellites;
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
        holders.forEach((satellite, holder) -> {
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
        connectors.values().retainAll(parents);
        requestedParents.values().retainAll(parents);
    }

    /** Replaces everything known about a parent with its reported state. */
    public void state(int parent, boolean isDraining, Collection<Integer> held) {
        known.add(parent);
        connectors.clear();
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
            connectors.values().removeIf(connector -> connector == parent);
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
        List<Integer> all = claims.computeIfAbsent(satellite, unused -> new ArrayList<>());
        all.remove((Integer) parent);
        all.add(parent);
        holders.put(satellite, parent);
    }

    private void unclaim(int parent, int satellite) {
        List<Integer> all = claims.getOrDefault(satellite, new ArrayList<>());
        all.remove((Integer) parent);
        if (all.isEmpty()) {
            claims.remove(satellite);
            holders.remove(satellite);
        } else {
            holders.put(satellite, all.get(all.size() - 1));
        }
    }

    void markUnable(int parent, int satellite) {
        unable.computeIfAbsent(satellite, unused -> new HashSet<>()).add(parent);
        requestedParents.remove(satellite, parent);
        connectors.remove(satellite, parent);
    }

    public SortedSet<Integer> parents() {
        return new TreeSet<>(parents);
    }

    public boolean isParent(int node) {
        return parents.contains(node);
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
        return holders.getOrDefault(satellite, 0);
    }

    /** Returns the parent that is to connect to the satellite, or 0. */
    public int connector(int satellite) {
        return connectors.getOrDefault(satellite, 0);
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
        return new TreeMap<>(holders);
    }

    /** Returns the satellites that are connected or assigned to this parent. No other parent tries to take them. */
    public SortedSet<Integer> of(int parent) {
        if (isComplete()) {
            chooseConnectors();
        }
        SortedSet<Integer> assigned = new TreeSet<>();
        for (int satellite : satellites.keySet()) {
            if (holders.getOrDefault(satellite, connectors.getOrDefault(satellite, 0)) == parent) {
                assigned.add(satellite);
            }
        }
        return assigned;
    }

    private void chooseConnectors() {
        Map<Integer, Integer> load = load();
        int share = satellites.size() / Math.max(1, parents.size() - draining.size());
        for (int id : orphans) {
            Satellite orphan = satellites.get(id);
            int standby = orphan != null && isFree(id) && !requestedParents.containsKey(id) ? standby(orphan) : 0;
            if (standby != 0 && load.getOrDefault(standby, 0) < share) {
                connectors.put(id, standby);
                load.merge(standby, 1, Integer::sum);
            }
        }
        orphans.clear();
        for (Satellite satellite : satellites.values()) {
            if (isFree(satellite.nodeId())) {
                int connector = next(satellite, load);
                connectors.put(satellite.nodeId(), connector);
                load.merge(connector, 1, Integer::sum);
            }
        }
    }

    private boolean isFree(int satellite) {
        return !holders.containsKey(satellite) && !connectors.containsKey(satellite);
    }

    /** Returns the satellites of other parents for which this parent is the standby. */
    public SortedSet<Satellite> standbySatellites(int parent) {
        SortedSet<Satellite> result = new TreeSet<>();
        for (Satellite satellite : satellites.values()) {
            if (holders.containsKey(satellite.nodeId()) && standby(satellite) == parent) {
                result.add(satellite);
            }
        }
        return result;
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

    /** Returns the number of satellites that each parent holds or is to connect to. */
    private Map<Integer, Integer> load() {
        Map<Integer, Integer> load = new HashMap<>();
        holders.values().forEach(holder -> load.merge(holder, 1, Integer::sum));
        connectors.values().forEach(connector -> load.merge(connector, 1, Integer::sum));
        return load;
    }

    private int next(Satellite satellite, Map<Integer, Integer> load) {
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
                .stream().min(byLoad(load)).orElseThrow();
    }

    private static Comparator<Integer> byLoad(Map<Integer, Integer> load) {
        return Comparator.<Integer>comparingInt(parent -> load.getOrDefault(parent, 0))
                .thenComparingInt(parent -> parent);
    }

    /**
     * Returns the fewest moves that even out the parents' numbers of satellites, to a difference of at most one. The
     * result maps each satellite to move to its new parent. Satellites with preferred parents are not moved.
     */
    public SortedMap<Integer, Integer> spread() {
        List<Integer> eligible =
                parents.stream().filter(parent -> !draining.contains(parent)).toList();
        TreeMap<Integer, Integer> free = new TreeMap<>(holders);
        free.values().retainAll(eligible);
        free.keySet().removeIf(id -> {
            Satellite satellite = satellites.get(id);
            return satellite == null || !satellite.parents().isEmpty();
        });
        Map<Integer, Integer> load = load();
        SortedMap<Integer, Integer> moves = new TreeMap<>();
        while (!free.isEmpty()) {
            int busiest = free.values().stream().max(byLoad(load)).orElseThrow();
            int idlest = eligible.stream().min(byLoad(load)).orElseThrow();
            if (load.getOrDefault(busiest, 0) - load.getOrDefault(idlest, 0) <= 1) {
                break;
            }
            int satellite = free.descendingMap().entrySet().stream()
                    .filter(entry -> entry.getValue() == busiest)
                    .findFirst()
                    .orElseThrow()
                    .getKey();
            free.remove(satellite);
            moves.put(satellite, idlest);
            load.merge(busiest, -1, Integer::sum);
            load.merge(idlest, 1, Integer::sum);
        }
        return moves;
    }
}
