package carousel.itest.simulator.failover;

import java.util.Arrays;
import java.util.BitSet;

/** Records which pairs of nodes cannot communicate properly. Nodes are numbered from 0. */
final class FaultGraph {
    private final int size;
    private final long[] votes;
    private final long halfOfVotes;
    private final BitSet[] faults;

    /** Creates a graph without faults, for nodes with these votes. */
    FaultGraph(long... votes) {
        this.votes = votes;
        size = votes.length;
        halfOfVotes = Arrays.stream(votes).sum() / 2;
        faults = new BitSet[size];
        Arrays.setAll(faults, node -> new BitSet(size));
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

    void clear() {
        Arrays.stream(faults).forEach(BitSet::clear);
    }

    FaultGraph copy() {
        FaultGraph copy = new FaultGraph(votes);
        copy.addAll(this);
        return copy;
    }

    /** Returns whether each faulty path between two nodes in the other graph is faulty in this one too. */
    boolean covers(FaultGraph other) {
        for (int node = 0; node < size; node++) {
            BitSet paths = other.faults[node];
            for (int peer = paths.nextSetBit(node + 1); peer >= 0; peer = paths.nextSetBit(peer + 1)) {
                if (!faults[node].get(peer)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Returns nodes with a majority of the votes and without a fault between any two of them, or an empty set. The
     * search is greedy. It can miss a majority, which only skips a check.
     */
    BitSet healthyMajority() {
        BitSet nodes = candidates();
        while (votesOf(nodes) > halfOfVotes) {
            int worst = -1;
            long worstVotes = -1;
            for (int node = nodes.nextSetBit(0); node >= 0; node = nodes.nextSetBit(node + 1)) {
                if (faults[node].intersects(nodes) && faultyVotes(node, nodes) > worstVotes) {
                    worst = node;
                    worstVotes = faultyVotes(node, nodes);
                }
            }
            if (worst < 0) {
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
        candidates.stream().filter(node -> faults[node].intersects(candidates)).forEach(blameless::clear);
        return blameless;
    }

    /** Returns the nodes that have healthy paths to enough other candidates to form a majority with them. */
    private BitSet candidates() {
        BitSet nodes = new BitSet(size);
        nodes.set(0, size);
        for (int before = -1; before != nodes.cardinality(); ) {
            before = nodes.cardinality();
            for (int node = 0; node < size; node++) {
                if (votesOf(nodes) - faultyVotes(node, nodes) <= halfOfVotes) {
                    nodes.clear(node);
                }
            }
        }
        return nodes;
    }

    /** Returns the votes of those of the nodes to which a node has a faulty path. */
    private long faultyVotes(int node, BitSet nodes) {
        long sum = 0;
        for (int peer = faults[node].nextSetBit(0); peer >= 0; peer = faults[node].nextSetBit(peer + 1)) {
            sum += nodes.get(peer) ? votes[peer] : 0;
        }
        return sum;
    }

    private long votesOf(BitSet nodes) {
        long sum = 0;
        for (int node = nodes.nextSetBit(0); node >= 0; node = nodes.nextSetBit(node + 1)) {
            sum += votes[node];
        }
        return sum;
    }
}
