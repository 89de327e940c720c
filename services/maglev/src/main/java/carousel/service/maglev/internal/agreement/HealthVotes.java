package carousel.service.maglev.internal.agreement;

import carousel.api.cpg.GroupMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The balancers in the group and the health check results that each has reported. */
final class HealthVotes {
    private final TreeMap<GroupMember, HealthResults> results = new TreeMap<>();

    void put(GroupMember member, HealthResults found) {
        results.put(member, found);
    }

    boolean has(GroupMember member) {
        return results.containsKey(member);
    }

    void retainOnly(Collection<GroupMember> members) {
        results.keySet().retainAll(members);
    }

    Set<Integer> nodes() {
        return results.keySet().stream().map(GroupMember::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether this node id belongs to the first balancer in the group's member order. */
    boolean isFirst(int nodeId) {
        return !results.isEmpty() && results.firstKey().nodeId() == nodeId;
    }

    /** Returns the names of the health checks that fail on a majority of the balancers that have a result for them. */
    Set<String> dead() {
        Map<String, Integer> counts = new HashMap<>();
        results.values().forEach(found -> found.dead().forEach(name -> counts.merge(name, 1, Integer::sum)));
        Set<String> dead = new HashSet<>();
        counts.forEach((name, count) -> {
            long alive = results.values().stream()
                    .filter(found -> found.isComplete() && !found.dead().contains(name))
                    .count();
            if (count > alive) {
                dead.add(name);
            }
        });
        return dead;
    }
}
