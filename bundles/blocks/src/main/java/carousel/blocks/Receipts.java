package carousel.blocks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the last command that each node has received. Once a majority has a command, every later majority includes a
 * node that received it.
 */
final class Receipts {
    private final int needed;
    private final Map<Integer, Long> stamps = new HashMap<>();

    /** @param needed the number of nodes that form a majority */
    Receipts(int needed) {
        this.needed = needed;
    }

    void clear() {
        stamps.clear();
    }

    void received(int node, long stamp) {
        stamps.merge(node, stamp, Math::max);
    }

    /** Returns the highest stamp that a majority has received, or 0 if there is none yet. */
    long ofMost() {
        if (stamps.size() < needed) {
            return 0;
        }
        List<Long> descending = new ArrayList<>(stamps.values());
        descending.sort(Collections.reverseOrder());
        return descending.get(needed - 1);
    }
}
