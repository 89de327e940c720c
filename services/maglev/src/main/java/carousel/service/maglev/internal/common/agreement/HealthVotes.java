package carousel.service.maglev.internal.common.agreement;

import carousel.api.cpg.GroupMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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

    /**
     * Returns the vote that a node sends for its own results. Where another node's result has more {@link VoteWeight},
     * the vote repeats the majority of the results with the most weight. {@link #dead} then needs no weights.
     *
     * @param probes the names of all probes of backends
     */
    HealthResults voteFor(HealthResults own, Collection<String> probes) {
        List<HealthResults> credible = results.values().stream()
                .filter(vote -> !isCutOff(vote, probes))
                .toList();
        Set<String> dead = new HashSet<>(own.dead());
        for (String probe : probes) {
            VoteWeight most = credible.stream()
                    .map(vote -> VoteWeight.of(vote, probe))
                    .reduce(VoteWeight.NONE, (one, other) -> one.compareTo(other) > 0 ? one : other);
            if (most.compareTo(VoteWeight.of(own, probe)) <= 0) {
                continue;
            }
            int deadMinusAlive = credible.stream()
                    .filter(vote -> VoteWeight.of(vote, probe) == most)
                    .mapToInt(vote -> vote.dead().contains(probe) ? 1 : -1)
                    .sum();
            if (deadMinusAlive <= 0) {
                dead.remove(probe);
            } else if (own.isComplete()) { // Until then, a vote for "dead" would look like a result of this node.
                dead.add(probe);
            }
        }
        return new HealthResults(dead, own.isComplete());
    }

    /** Returns whether a node reaches no backend over the network, although another node reaches one of those. */
    private boolean isCutOff(HealthResults vote, Collection<String> probes) {
        return probes.stream().noneMatch(probe -> reaches(vote, probe))
                && probes.stream()
                        .filter(probe -> VoteWeight.of(vote, probe) == VoteWeight.FULL)
                        .anyMatch(probe -> results.values().stream().anyMatch(other -> reaches(other, probe)));
    }

    private static boolean reaches(HealthResults vote, String probe) {
        return VoteWeight.of(vote, probe) == VoteWeight.FULL && !vote.dead().contains(probe);
    }

    /** Returns the addresses of the backends on each node that has completed its first checks, by node id. */
    Map<Integer, Set<String>> localBackends() {
        Map<Integer, Set<String>> backends = new HashMap<>();
        results.forEach((member, vote) -> {
            if (vote.isComplete()) {
                backends.put(member.nodeId(), VoteWeight.localBackends(vote));
            }
        });
        return backends;
    }
}
