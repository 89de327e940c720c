package carousel.service.sam.internal.singleton.placement;

import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Remembers the {@link Resources} that each node last reported. They matter most after that node has left the group. */
final class ReportedResources {
    private final Map<Integer, Map<String, Resources>> byNode = new TreeMap<>();

    void delivered(int nodeId, PlacementReport report) {
        Map<String, Resources> next = new HashMap<>(report.resources());
        // A node that restarts after a crash has no watchdog yet, while its reset is pending for what it still holds.
        byNode.getOrDefault(nodeId, Map.of()).forEach((name, before) -> {
            Entry entry = report.entries().get(name);
            if (entry != null && entry.mayBeRunning()) {
                next.merge(name, before, (now, old) -> now.resetMillis() >= old.resetMillis() ? now : old);
            }
        });
        byNode.put(nodeId, next);
    }

    /**
     * Returns the longest reset time of any node for a singleton, or for one of its units under another name.
     *
     * @param reserves whether the successor reserves the disks, which excludes the nodes that do so too without a reset
     */
    long resetMillis(String name, boolean reserves) {
        Set<String> units = units(name);
        return byNode.values().stream()
                .flatMap(resources -> resources.entrySet().stream())
                .filter(each -> each.getKey().equals(name)
                        || !Collections.disjoint(each.getValue().units(), units))
                .filter(each -> !reserves || each.getValue().fencing() == Resources.Fencing.NONE)
                .mapToLong(each -> each.getValue().resetMillis())
                .max()
                .orElse(0);
    }

    /** Returns every value that {@link #resetMillis} can have, apart from 0. */
    Set<Long> resetTimesMillis() {
        return byNode.values().stream()
                .flatMap(resources -> resources.values().stream())
                .map(Resources::resetMillis)
                .collect(Collectors.toSet());
    }

    /** Returns a member that runs a unit of this singleton as part of another, as it does after a change of the name. */
    Optional<Integer> otherUser(String name, Map<Integer, PlacementReport> members) {
        Set<String> units = units(name);
        for (Map.Entry<Integer, PlacementReport> member : members.entrySet()) {
            PlacementReport report = member.getValue();
            for (Map.Entry<String, Resources> other : report.resources().entrySet()) {
                Entry entry = report.entries().get(other.getKey());
                if (!other.getKey().equals(name)
                        && entry != null
                        && entry.mayBeRunning()
                        && !Collections.disjoint(other.getValue().units(), units)) {
                    return Optional.of(member.getKey());
                }
            }
        }
        return Optional.empty();
    }

    private Set<String> units(String name) {
        Set<String> units = new HashSet<>();
        for (Map<String, Resources> resources : byNode.values()) {
            Resources each = resources.get(name);
            if (each != null) {
                units.addAll(each.units());
            }
        }
        return units;
    }
}
