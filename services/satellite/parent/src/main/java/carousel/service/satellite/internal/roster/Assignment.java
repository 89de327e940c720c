package carousel.service.satellite.internal.roster;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/** Maps satellites to parents, and counts each parent's satellites, so that a single change needs no scan. */
final class Assignment {
    private final Map<Integer, Integer> parents = new HashMap<>();
    private final Map<Integer, Integer> counts = new HashMap<>();
    private final IntConsumer onChange;

    /** @param onChange receives each satellite whose parent has changed */
    Assignment(IntConsumer onChange) {
        this.onChange = onChange;
    }

    /** Returns the satellite's parent, or 0 if it has none. */
    int parentOf(int satellite) {
        return parents.getOrDefault(satellite, 0);
    }

    int count(int parent) {
        return counts.getOrDefault(parent, 0);
    }

    /** Returns a live view of the parents by satellite. */
    Map<Integer, Integer> asMap() {
        return Collections.unmodifiableMap(parents);
    }

    void put(int satellite, int parent) {
        if (parentOf(satellite) != parent) {
            remove(satellite);
            parents.put(satellite, parent);
            counts.merge(parent, 1, Integer::sum);
            onChange.accept(satellite);
        }
    }

    void remove(int satellite) {
        Integer parent = parents.remove(satellite);
        if (parent != null) {
            counts.merge(parent, -1, Integer::sum);
            onChange.accept(satellite);
        }
    }

    /** Removes the satellites of the matching parents. */
    void removeParents(IntPredicate isRemoved) {
        for (int satellite : List.copyOf(parents.keySet())) {
            if (isRemoved.test(parentOf(satellite))) {
                remove(satellite);
            }
        }
    }
}
