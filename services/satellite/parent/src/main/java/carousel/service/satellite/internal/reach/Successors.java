package carousel.service.satellite.internal.reach;

import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Reach;
import carousel.service.satellite.internal.roster.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Steers satellites to the parents that can connect to them. Use it on the event loop only.
 *
 * <p>The {@link Roster} knows nothing of {@link Reach}, because all parents must compute the same assignment. Each
 * decision here is local, and takes effect through a roster message: a parent declines a satellite with UNABLE, and names
 * a successor with RELEASED.
 */
public final class Successors {
    /**
     * This many satellites have further spare connections. Otherwise a parent in a cluster with few satellites might test
     * none, and its wrong secret would go unnoticed.
     */
    private static final int SAMPLE_SATELLITES = 16;

    /** A satellite accepts four spare connections. One place stays free for a move. */
    private static final int SPARES_PER_SAMPLE = 3;

    private final int nodeId;
    private final Roster roster;
    private final ReachTable table;

    public Successors(int nodeId, Roster roster, ReachTable table) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.table = table;
    }

    /** Returns whether a node is a parent that is not drained. */
    public boolean accepts(int node) {
        return roster.isParent(node) && !roster.isDraining(node);
    }

    public Reach reach(int parent, int satellite) {
        return table.of(parent, satellite);
    }

    public List<Integer> otherAcceptingParents() {
        return roster.parents().stream()
                .filter(parent -> parent != nodeId && accepts(parent))
                .toList();
    }

    /** Returns the satellites of other parents for which this parent has no evidence that it could take them over. */
    List<Satellite> unconfirmed() {
        return roster.satellites().values().stream()
                .filter(satellite -> roster.holder(satellite.nodeId()) != 0)
                .filter(satellite -> reach(nodeId, satellite.nodeId()) != Reach.CONFIRMED)
                .toList();
    }

    /** Returns the satellites of other parents that the roster would give to a drained parent, for lack of any other. */
    private List<Satellite> withOnlyDrainedSuccessors() {
        if (!roster.isParent(nodeId)) {
            return List.of();
        }
        return roster.satellites().values().stream()
                .filter(satellite -> {
                    int holder = roster.holder(satellite.nodeId());
                    return holder != 0 && holder != nodeId && roster.areAllDrainedExcept(holder);
                })
                .toList();
    }

    /**
     * Returns the ids of the satellites that this drained parent would take over. The roster picks any of the drained
     * parents, so each of them must have evidence.
     */
    Set<Integer> confirmedAsLastResort() {
        return withOnlyDrainedSuccessors().stream()
                .map(Satellite::nodeId)
                .filter(id -> roster.parents().stream().allMatch(parent -> reach(parent, id) == Reach.CONFIRMED))
                .collect(Collectors.toSet());
    }

    /** Returns the satellites of other parents for which this parent is the first usable successor, or has failed. */
    public List<Satellite> neededSpares() {
        return spares(0, satellite -> false);
    }

    /**
     * Returns the satellites to which this parent should have a spare connection: the needed ones, a sample, and those
     * whose connection must not be closed yet.
     *
     * @param hasSpare whether this parent has a spare connection to a satellite now
     */
    public List<Satellite> wantedSpares(IntPredicate hasSpare) {
        return spares(SAMPLE_SATELLITES, hasSpare);
    }

    private List<Satellite> spares(int sampleSize, IntPredicate hasSpare) {
        List<Satellite> wanted = new ArrayList<>();
        if (!accepts(nodeId)) {
            return withOnlyDrainedSuccessors();
        }
        List<Integer> others = otherAcceptingParents();
        int withParent = 0;
        for (Satellite satellite : roster.satellites().values()) {
            int id = satellite.nodeId();
            int holder = roster.holder(id);
            if (holder == 0) {
                if (hasSpare.test(id)) { // the assigned parent may fail, and this one is then next
                    wanted.add(satellite);
                }
                continue;
            }
            int spares = withParent++ < sampleSize ? SPARES_PER_SAMPLE : 1;
            if (holder != nodeId && wantsSpare(satellite, others, spares, hasSpare.test(id))) {
                wanted.add(satellite);
            }
        }
        return wanted;
    }

    /**
     * Decides by the order of the rendezvous hash, in which the roster also picks the first successor. A parent that
     * fails keeps trying, so that its warning ends with the cause, and the next parent in that order steps in.
     */
    private boolean wantsSpare(Satellite satellite, List<Integer> others, int spares, boolean hasSpare) {
        int id = satellite.nodeId();
        int promisingBefore = 0;
        boolean isConfirmedBefore = false;
        for (int parent : others) {
            if (parent != roster.holder(id) && satellite.weight(parent) > satellite.weight(nodeId)) {
                Reach reach = reach(parent, id);
                promisingBefore += reach.isPromising() ? 1 : 0;
                isConfirmedBefore |= reach == Reach.CONFIRMED;
            }
        }
        boolean awaitsReplacement = hasSpare && !isConfirmedBefore;
        return promisingBefore < spares
                || awaitsReplacement
                || reach(nodeId, id).hasFailed();
    }

    /**
     * Returns whether this parent should leave an assigned satellite to a better one. It declines at most once until the
     * satellite has connected, so a satellite for which no parent looks usable is still tried.
     */
    public boolean shouldDecline(int satellite) {
        return !reach(nodeId, satellite).isPromising()
                && !roster.isUnable(nodeId, satellite)
                && otherAcceptingParents().stream()
                        .anyMatch(other -> reach(other, satellite).isPromising() && !roster.isUnable(other, satellite));
    }

    /**
     * Picks the next parent of the satellites that all parents have given up, this one last. The roster alone would
     * assign them to the least loaded parent forever, and a broken parent is the least loaded.
     *
     * <p>Most such satellites are switched off. Of those for which nothing points to a fault of this parent, only one is
     * passed on in each call, and none that prefers this parent. The load is then still even when they return.
     *
     * @return the next parent of each satellite that is to be passed on
     */
    public Map<Integer, Integer> passOn(Collection<Integer> unreached) {
        Map<Integer, Integer> passed = new LinkedHashMap<>();
        List<Integer> others = otherAcceptingParents();
        if (others.isEmpty()) {
            return passed;
        }
        int next = others.stream().filter(other -> other > nodeId).findFirst().orElse(others.get(0));
        boolean mayPassAny = true;
        for (int id : unreached) {
            Satellite satellite = roster.satellite(id);
            if (satellite == null
                    || roster.connector(id) != nodeId
                    || !others.stream().allMatch(other -> roster.isUnable(other, id))) {
                continue;
            }
            if (!reach(nodeId, id).isPromising()) {
                passed.put(id, next);
            } else if (mayPassAny && !satellite.parents().contains(nodeId)) {
                passed.put(id, next);
                mayPassAny = false;
            }
        }
        return passed;
    }

    /**
     * Plans the drain of this parent's satellites. A satellite goes to a parent with a confirmed connection as long as
     * the load stays even. The result omits the satellites for which no other parent is promising.
     *
     * @param planned the number of satellites that are already about to move to each parent. It is updated
     * @param hasFailed tests a satellite and a parent that is not to be tried again
     * @return the next parent of each satellite
     */
    public Map<Integer, Integer> planDrain(
            Collection<Integer> held, Map<Integer, Integer> planned, BiPredicate<Integer, Integer> hasFailed) {
        List<Integer> others = otherAcceptingParents();
        int share = roster.satellites().size() / Math.max(1, others.size());
        Map<Integer, Integer> plan = new LinkedHashMap<>();
        // The satellites that need a new connection anyway come last, and even out the load.
        for (boolean mustBeConfirmed : new boolean[] {true, false}) {
            for (int id : held) {
                if (plan.containsKey(id)) {
                    continue;
                }
                List<Integer> untried = others.stream()
                        .filter(parent -> !hasFailed.test(id, parent))
                        .toList();
                candidates(id, untried).stream()
                        .filter(parent -> !mustBeConfirmed
                                || (reach(parent, id) == Reach.CONFIRMED && load(parent, planned) < share))
                        .min(Comparator.comparingInt(parent -> load(parent, planned)))
                        .ifPresent(next -> {
                            planned.merge(next, 1, Integer::sum);
                            plan.put(id, next);
                        });
            }
        }
        return plan;
    }

    private int load(int parent, Map<Integer, Integer> planned) {
        return roster.heldCount(parent) + planned.getOrDefault(parent, 0);
    }

    /** Returns the promising parents, or only the preferred ones if any of these is promising. */
    private List<Integer> candidates(int id, List<Integer> parents) {
        List<Integer> promising = parents.stream()
                .filter(parent -> reach(parent, id).isPromising())
                .toList();
        Satellite satellite = roster.satellite(id);
        List<Integer> preferred = satellite == null
                ? List.of()
                : promising.stream().filter(satellite.parents()::contains).toList();
        return preferred.isEmpty() ? promising : preferred;
    }

    /** Returns whether a move to this parent may disconnect the satellite from its current parent. */
    public boolean allowsMove(int satellite, int target) {
        int holder = roster.holder(satellite);
        return holder == 0
                || holder == target
                || (accepts(target) && reach(target, satellite).isPromising());
    }

    /** Explains why {@link #allowsMove} is false, in a clause whose subject is the target. */
    public String obstacle(int satellite, int target) {
        if (!accepts(target)) {
            return "is drained. Resume it first";
        }
        String name = Objects.toString(roster.satellite(satellite));
        return switch (reach(target, satellite)) {
                    case AUTHENTICATION_FAILED -> "fails to authenticate with satellite " + name;
                    case DOUBTFUL -> "cannot connect to most of the satellites that it has tried";
                    case UNREACHABLE, UNTESTED, CONFIRMED -> "cannot reach satellite " + name;
                }
                + ". \"carousel cluster status\" shows the cause";
    }
}
