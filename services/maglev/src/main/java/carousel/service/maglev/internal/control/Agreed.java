package carousel.service.maglev.internal.control;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that the balancers in one partition have agreed on.
 *
 * @param epoch increases with each event applied
 * @param version the epoch of the last change of the keys; 1 if they were adopted from a file; 0 if there has been no
 *     quorum to adopt them
 * @param keys the configuration keys, without the prefix {@code maglev.}
 * @param steps the current step of each backend that is in slow start
 * @param dead the probes that a majority of the members finds dead, by {@link Probe#name}
 * @param nodes the nodes that run the service
 */
record Agreed(
        long epoch,
        long version,
        SortedMap<String, String> keys,
        SortedMap<String, Integer> steps,
        Set<String> dead,
        Set<Integer> nodes) {
    Agreed {
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        steps = Collections.unmodifiableSortedMap(new TreeMap<>(steps));
        dead = Set.copyOf(dead);
        nodes = Set.copyOf(nodes);
    }

    Agreed at(long newEpoch) {
        return new Agreed(newEpoch, version, keys, steps, dead, nodes);
    }

    /** Returns the state in which the keys from a node's file have become the cluster's keys. */
    Agreed adopted() {
        return new Agreed(epoch + 1, 1, keys, steps, dead, nodes);
    }

    Agreed withKeys(SortedMap<String, String> newKeys) {
        return new Agreed(epoch + 1, epoch + 1, newKeys, steps, dead, nodes);
    }

    /** Replaces the steps without advancing the epoch, as part of the same event. */
    Agreed withStepsOf(SortedMap<String, Integer> newSteps) {
        return new Agreed(epoch, version, keys, newSteps, dead, nodes);
    }

    Agreed withSteps(Map<String, Integer> newSteps) {
        return new Agreed(epoch + 1, version, keys, new TreeMap<>(newSteps), dead, nodes);
    }

    Agreed withMembers(Set<String> newDead, Set<Integer> newNodes) {
        return new Agreed(epoch + 1, version, keys, steps, newDead, newNodes);
    }
}
