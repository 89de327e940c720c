package carousel.itest.simulator.failover;

import java.util.BitSet;
import java.util.Comparator;

/** Records which pairs of nodes cannot communicate properly. Nodes are numbered from 0, and each has one vote. */
final class FaultGraph {
    private final int size;
    private final BitSet[] faults;

    FaultGraph(int size) {
        this.size = size;
        faults = new BitSet[size];
        for (int node = 0; node < size; node++) {
            faults[node] = new BitSet(size);
        }
    }

    void addPath(int first, int second) {
        faults[first].set(second);
        faults[second].set(first);
    }

    /** Marks all paths of a node as faulty. */
    void addNode(int node) {
        for (int other = 0; other < size; other++) {
            addPath(node, other);
        }
    }

    void addAll(FaultGraph other) {
        for (int node = 0; node < size; node++) {
            faults[node].or(other.faults[node]);
        }
    }

    /**
     * Returns a majority of nodes without a fault between any two of them, or an empty set. The search is greedy. It
     * can miss a majority, which only skips a check.
     */
    BitSet healthyMajority() {
        BitSet nodes = candidates();
        while (nodes.cardinality() > size / 2) {
            int worst = nodes.stream()
                    .boxed()
                    .max(Comparator.comparingInt(node -> faultsAmong(node, nodes)))
                    .orElseThrow();
            if (faultsAmong(worst, nodes) == 0) {
                return nodes;
            }
            nodes.clear(worst);
        }
        return new BitSet();
    }

    /** Returns the nodes that belong to every largest healthy majority, so that no fault can be blamed on them. */
    BitSet blameless() {
        BitSet candidates = candidates();
        BitSet blameless = healthyMajority();
        candidates.stream().filter(node -> faultsAmong(node, candidates) > 0).forEach(blameless::clear);
        return blameless;
    }

    /** Returns the nodes that have healthy paths to enough other candidates to form a majority with them. */
    private BitSet candidates() {
        BitSet nodes = new BitSet(size);
        nodes.set(0, size);
        for (int before = -1; before != nodes.cardinality(); ) {
            before = nodes.cardinality();
            for (int node = 0; node < size; node++) {
                if (nodes.cardinality() - faultsAmong(node, nodes) <= size / 2) {
                    nodes.clear(node);
                }
            }
        }
        return nodes;
    }

    private int faultsAmong(int node, BitSet nodes) {
        BitSet common = (BitSet) faults[node].clone();
        common.and(nodes);
        return common.cardinality();
    }
}
