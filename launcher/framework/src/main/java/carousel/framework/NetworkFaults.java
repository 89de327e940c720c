package carousel.framework;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The simulated partitions and link failures of a cluster, checked for every packet. Thread-safe. */
public final class NetworkFaults {
    private static final Snapshot NONE = new Snapshot(List.of(), Set.of());

    /**
     * @param sides the sides of the partition; empty if there is none
     * @param links the links that are cut
     */
    private record Snapshot(List<Set<Integer>> sides, Set<LoopbackNetwork.Place> links) {}

    private volatile Snapshot cut = NONE;

    /**
     * Partitions the cluster. Nodes that are not listed form one additional side.
     *
     * @throws IllegalArgumentException if a node is on two sides
     */
    public void partition(Collection<? extends Set<Integer>> sides) {
        Set<Integer> seen = new HashSet<>();
        List<Set<Integer>> copies = new ArrayList<>();
        for (Set<Integer> side : sides) {
            for (int node : side) {
                if (!seen.add(node)) {
                    throw new IllegalArgumentException("Node " + node + " is on two sides of the partition " + sides
                            + ". List each node only once.");
                }
            }
            copies.add(Set.copyOf(side));
        }
        synchronized (this) {
            cut = new Snapshot(List.copyOf(copies), cut.links);
        }
    }

    public synchronized void cutLink(int node, int link) {
        Set<LoopbackNetwork.Place> links = new HashSet<>(cut.links);
        links.add(new LoopbackNetwork.Place(node, link));
        cut = new Snapshot(cut.sides, Set.copyOf(links));
    }

    public synchronized void restoreLink(int node, int link) {
        Set<LoopbackNetwork.Place> links = new HashSet<>(cut.links);
        links.remove(new LoopbackNetwork.Place(node, link));
        cut = new Snapshot(cut.sides, Set.copyOf(links));
    }

    /** Removes the partition and restores all links. */
    public synchronized void heal() {
        cut = NONE;
    }

    /** Returns whether packets between two endpoints are dropped. The result is the same in both directions. */
    public boolean isCut(LoopbackNetwork.Place one, LoopbackNetwork.Place other) {
        Snapshot now = cut;
        return now.links.contains(one) || now.links.contains(other) || side(now, one.node()) != side(now, other.node());
    }

    private static int side(Snapshot cut, int node) {
        for (int i = 0; i < cut.sides.size(); i++) {
            if (cut.sides.get(i).contains(node)) {
                return i;
            }
        }
        return -1;
    }

    /** Describes the current faults for a failure message. */
    @Override
    public String toString() {
        Snapshot now = cut;
        if (now.equals(NONE)) {
            return "no network faults";
        }
        String sides = now.sides.isEmpty()
                ? ""
                : "partitioned into "
                        + now.sides.stream()
                                .map(side -> new TreeSet<>(side).toString())
                                .collect(Collectors.joining(" and "))
                        + " and the rest";
        String links = now.links.stream()
                .map(place -> "link " + place.link() + " of node " + place.node() + " is cut")
                .sorted()
                .collect(Collectors.joining(", "));
        return sides + (sides.isEmpty() || links.isEmpty() ? "" : ", ") + links;
    }
}
