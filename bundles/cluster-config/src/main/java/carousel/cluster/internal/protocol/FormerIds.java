package carousel.cluster.internal.protocol;

import carousel.api.internal.NodeReferences;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the settings of a node that was removed and joins again, with a new id. A priority of 0 for its old id would no
 * longer exclude it from a singleton. The settings get the new id, because a node of release 0.8.0 accepts no name.
 */
public final class FormerIds {
    private FormerIds() {}

    /** Replaces the ids that a node had in the history with the id that it has just got. */
    public static Revision replaced(Revision joined, String name, RevisionHistory history) throws ClusterException {
        ConfigText text = joined.text();
        int newId = ListedNode.named(text, name).id();
        Set<Integer> seen = new HashSet<>(joined.nodeIds());
        for (RevisionHistory.Entry entry : history.entries(joined)) {
            List<ListedNode> nodes = history.read(entry.sequence())
                    .map(earlier -> ListedNode.all(earlier.text()))
                    .orElse(List.of());
            for (ListedNode node : nodes) {
                // The newest revision comes first, so a node that was renamed counts with its last name.
                if (seen.add(node.id()) && node.name().equalsIgnoreCase(name)) {
                    text = withNewId(text, node.id(), newId);
                }
            }
        }
        return joined.with(text);
    }

    private static ConfigText withNewId(ConfigText original, int oldId, int newId) {
        Set<String> keys = new HashSet<>();
        original.sections().forEach(section -> section.items().forEach(item -> keys.add(prefix(section) + item.key())));
        ConfigText text = original;
        for (ConfigText.Section section : original.sections()) {
            String prefix = prefix(section);
            for (ConfigText.Item item : section.items()) {
                String key = prefix + item.key();
                Map.Entry<String, String> next = NodeReferences.withNewId(key, item.value(), oldId, newId);
                // A key that an administrator has already written for the new id has precedence.
                if (!next.getValue().equals(item.value()) || !keys.contains(next.getKey())) {
                    text = text.withReplaced(section, item, next.getKey().substring(prefix.length()), next.getValue());
                }
            }
        }
        return text;
    }

    private static String prefix(ConfigText.Section section) {
        return section.path().isEmpty() ? "" : section.path() + ".";
    }
}
