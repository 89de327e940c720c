package carousel.blocks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the last command that each node has received. A command that a majority has received cannot be lost in a
 * partition, because every later majority includes a node that has it.
 */
final class Receipts {
    private final int majority;
    private final Map<Integer, Long> stamps = new HashMap<>();

    /** @param majority the number of nodes that form a majority */
    Receipts(int majority) {
        this.majority = majority;
    }

    void clear() {
        stamps.clear();
    }

    void received(int node, long stamp) {
        stamps.merge(node, stamp, Math::max);
    }

    /** Returns the highest command stamp (sequence number) that a majority has received, or 0 if there is none. */
    long majorityStamp() {
        if (stamps.size() < majority) {
            return 0;
        }
        List<Long> descending = new ArrayList<>(stamps.values());
        descending.sort(Collections.reverseOrder());
        return descending.get(majority - 1);
    }
}
