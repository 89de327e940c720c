package carousel.service.maglev.internal.common.config;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * The floating sections in corosync.conf that the balancer has not set up, as at its start.
 *
 * @param awaited the names of those that are meant for this node
 * @param excluded those in which this node has the priority 0
 */
public record InactiveSections(List<String> awaited, List<FloatingSettings> excluded) {
    public static final InactiveSections NONE = new InactiveSections(List.of(), List.of());

    private static final String PREFIX = MapKeys.PREFIX + "floating.";

    /** Compares the keys of corosync.conf with the names of the active sections. It parses them only if any is missing. */
    public static InactiveSections of(SortedMap<String, String> keys, int nodeId, Set<String> active) {
        Set<String> names = new TreeSet<>();
        for (String key : keys.subMap(PREFIX, PREFIX + Character.MAX_VALUE).keySet()) {
            int end = key.indexOf('.', PREFIX.length());
            if (end > PREFIX.length()) {
                names.add(key.substring(PREFIX.length(), end));
            }
        }
        names.removeAll(active);
        if (names.isEmpty()) {
            return NONE;
        }
        List<FloatingSettings> excluded = MaglevValidator.floating(keys).stream()
                .filter(floating -> names.contains(floating.name()) && floating.priority(nodeId) == 0)
                .toList();
        excluded.forEach(floating -> names.remove(floating.name()));
        return new InactiveSections(List.copyOf(names), excluded);
    }
}
