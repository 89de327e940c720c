package carousel.service.maglev.internal.common.agreement;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that the balancers in one partition have agreed on.
 *
 * @param epoch increases with each event that changes this state
 * @param version the epoch in which the configuration keys last changed; 1 if they still come from a node's
 *     configuration file; 0 if the balancers have not had the quorum to accept a file's keys yet
 * @param keys the configuration keys, without the prefix {@code maglev.}
 * @param steps the current step of each backend that is in slow start
 * @param dead the health checks, by probe name, that fail on a majority of the balancers
 * @param nodes the nodes that run a balancer
 */
public record AgreedState(
        long epoch,
        long version,
        SortedMap<String, String> keys,
        SortedMap<String, Integer> steps,
        Set<String> dead,
        Set<Integer> nodes) {
    public AgreedState {
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        steps = Collections.unmodifiableSortedMap(new TreeMap<>(steps));
        dead = Set.copyOf(dead);
        nodes = Set.copyOf(nodes);
    }

    AgreedState withEpoch(long newEpoch) {
        return new AgreedState(newEpoch, version, keys, steps, dead, nodes);
    }

    /** Returns a copy with version 1, which marks the keys from a node's file as the cluster's configuration. */
    AgreedState adopted() {
        return new AgreedState(epoch + 1, 1, keys, steps, dead, nodes);
    }

    AgreedState withKeys(SortedMap<String, String> newKeys) {
        return new AgreedState(epoch + 1, epoch + 1, newKeys, steps, dead, nodes);
    }

    /** Replaces the slow start steps without advancing the epoch, because they belong to the same event. */
    AgreedState withStepsInSameEpoch(SortedMap<String, Integer> newSteps) {
        return new AgreedState(epoch, version, keys, newSteps, dead, nodes);
    }

    public AgreedState withSteps(Map<String, Integer> newSteps) {
        return new AgreedState(epoch + 1, version, keys, new TreeMap<>(newSteps), dead, nodes);
    }

    AgreedState withMembers(Set<String> newDead, Set<Integer> newNodes) {
        return new AgreedState(epoch + 1, version, keys, steps, newDead, newNodes);
    }
}
