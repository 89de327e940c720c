package carousel.api.internal;

import carousel.api.internal.diagnosis.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The keys of Carousel's own sections that refer to nodes of the nodelist, by id or by name. The configuration reader
 * replaces the names with ids, so that services, cmap and the messages between nodes have only ids.
 *
 * <p>A number is always an id, even if a node has that number as its name. A name that matches no node, or several
 * nodes, stays in the configuration's keys. It has no effect and is reported, but does not invalidate its section,
 * because the removal of a node leaves such names behind.
 */
public final class NodeReferences {
    /** Matches the keys that end with a node. The second group is the node, whose name may contain dots. */
    private static final Pattern NODE_IN_KEY =
            Pattern.compile("(maglev\\.(?:floating\\.[^.]+\\.priority|tunnel6?)\\.)(.+)");

    /** Matches the keys whose value is a list of nodes. */
    private static final Pattern NODES_IN_VALUE =
            Pattern.compile("maglev\\.floating\\.[^.]+\\.preempt_nodes|satellites\\.[^.]+\\.parents");

    private static final Pattern SEPARATOR = Pattern.compile("[\\s,]+");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+");

    /**
     * A key's reference to one node.
     *
     * @param node an id or a name, as written
     */
    public record Reference(String key, String node) {
        /** Returns the mistake of an unknown reference. Unlike {@link #message}, it is the same for any nodelist. */
        public String mistake() {
            return key + " refers to the node "
                    + (isName(node)
                            ? node.replaceAll("\\p{Cc}", "?")
                                    + ", which is not the name of exactly one node in the nodelist"
                            : "id " + node + ", which is not in the nodelist");
        }

        /** Returns the mistake of an unknown reference, followed by the nodes that exist. */
        public String message(NodeNames names) {
            return mistake() + ". The nodes are "
                    + names.byId().keySet().stream()
                            .sorted(Integer::compareUnsigned)
                            .map(names::describe)
                            .collect(Collectors.joining(", "));
        }
    }

    private NodeReferences() {}

    /** Returns whether a reference is a name instead of an id. */
    public static boolean isName(String node) {
        return !node.isEmpty() && !NUMBER.matcher(node).matches();
    }

    /** Returns whether a key or its value refers to nodes. */
    public static boolean refersToNodes(String key) {
        return NODE_IN_KEY.matcher(key).matches() || NODES_IN_VALUE.matcher(key).matches();
    }

    /**
     * Returns a copy of the keys with ids instead of names. A key keeps its name if the key with that node's id has
     * another value; {@link #conflicts} reports it.
     */
    public static NavigableMap<String, String> resolve(Map<String, String> keys, NodeNames names) {
        NavigableMap<String, String> resolved = new TreeMap<>(keys);
        for (Reference reference : references(keys)) {
            String key = reference.key();
            String value = resolved.getOrDefault(key, "");
            if (NODES_IN_VALUE.matcher(key).matches()) {
                List<String> nodes = split(value);
                List<String> ids = nodes.stream()
                        .map(node -> idOf(node, names).orElse(node))
                        .toList();
                resolved.put(key, ids.equals(nodes) ? value : String.join(" ", ids));
            } else {
                keyWithId(reference, names)
                        .filter(idKey -> keys.getOrDefault(idKey, value).equals(value))
                        .ifPresent(idKey -> {
                            resolved.remove(key);
                            resolved.put(idKey, value);
                        });
            }
        }
        return resolved;
    }

    /** Returns a setting that refers to a node's new id instead of its old one. Any other setting stays the same. */
    public static Map.Entry<String, String> withNewId(String key, String value, int oldId, int newId) {
        String id = Integer.toUnsignedString(newId);
        Predicate<String> isOld = node -> hasId(node, List.of(oldId));
        Matcher inKey = NODE_IN_KEY.matcher(key);
        if (inKey.matches() && isOld.test(inKey.group(2))) {
            return Map.entry(inKey.group(1) + id, value);
        }
        List<String> nodes = NODES_IN_VALUE.matcher(key).matches() ? split(value) : List.of();
        if (nodes.stream().noneMatch(isOld)) {
            return Map.entry(key, value);
        }
        return Map.entry(
                key,
                nodes.stream()
                        .map(node -> isOld.test(node) ? id : node)
                        .distinct()
                        .collect(Collectors.joining(" ")));
    }

    /** Returns an error message for each setting that {@link #resolve} has found with two values for one node. */
    public static List<String> conflicts(Map<String, String> resolved, NodeNames names) {
        List<String> messages = new ArrayList<>();
        for (Reference reference : references(resolved)) {
            keyWithId(reference, names)
                    .ifPresent(idKey -> messages.add("The keys " + reference.key() + " and " + idKey
                            + " refer to the same node, but have different values. Remove one of them"));
        }
        return messages;
    }

    /** Returns a warning for each id that is also the name of another node. */
    public static List<String> ambiguities(Map<String, String> keys, NodeNames names) {
        List<String> messages = new ArrayList<>();
        for (Reference reference : references(keys)) {
            for (int id : nodesNamed(reference.node(), names)) {
                if (!isName(reference.node()) && !hasId(reference.node(), List.of(id))) {
                    messages.add(reference.key() + " refers to the node id " + reference.node() + ", not to the node "
                            + names.describe(id) + ", because a number is always an id.");
                }
            }
        }
        return messages;
    }

    /** Returns a copy of resolved keys without the names that remain in them. */
    public static NavigableMap<String, String> withoutNames(Map<String, String> resolved) {
        NavigableMap<String, String> kept = new TreeMap<>(resolved);
        for (Reference reference : references(resolved)) {
            if (!isName(reference.node())) {
                continue;
            }
            List<String> ids = NODES_IN_VALUE.matcher(reference.key()).matches()
                    ? split(resolved.getOrDefault(reference.key(), "")).stream()
                            .filter(node -> !isName(node))
                            .toList()
                    : List.of();
            if (ids.isEmpty()) {
                kept.remove(reference.key());
            } else {
                kept.put(reference.key(), String.join(" ", ids));
            }
        }
        return kept;
    }

    /** Returns the references to no node, in the resolved keys that begin with a prefix. */
    public static List<Reference> unknown(String prefix, Map<String, String> resolved, NodeNames names) {
        return references(resolved).stream()
                // Without a nodelist, as with multicast, a node of any id can join.
                .filter(reference -> isName(reference.node()) || !names.byId().isEmpty())
                .filter(reference -> reference.key().startsWith(prefix)
                        && !hasId(reference.node(), names.byId().keySet()))
                .toList();
    }

    /** Returns a problem of the whole cluster for each reference to no node, in the keys that begin with a prefix. */
    public static List<Problem> problems(String prefix, ServiceReport.Query query) {
        return unknown(prefix, query.keys(), query.names()).stream()
                .map(reference -> new Problem(
                        Problem.Severity.WARNING,
                        "node_unknown",
                        reference.key(),
                        "The key " + reference.message(query.names()) + ".",
                        "That setting has no effect. Correct or remove it. Unlike its id, a node's name stays the same"
                                + " when the node joins again."))
                .toList();
    }

    private static List<Reference> references(Map<String, String> keys) {
        List<Reference> references = new ArrayList<>();
        keys.forEach((key, value) -> {
            Matcher inKey = NODE_IN_KEY.matcher(key);
            if (inKey.matches()) {
                references.add(new Reference(key, inKey.group(2)));
            } else if (NODES_IN_VALUE.matcher(key).matches()) {
                split(value).forEach(node -> references.add(new Reference(key, node)));
            }
        });
        return references;
    }

    private static List<String> split(String list) {
        return SEPARATOR.splitAsStream(list).filter(node -> !node.isEmpty()).toList();
    }

    /** Returns the key with the node's id, if the reference's key ends with the name of a node. */
    private static Optional<String> keyWithId(Reference reference, NodeNames names) {
        Matcher inKey = NODE_IN_KEY.matcher(reference.key());
        return inKey.matches() ? idOf(reference.node(), names).map(id -> inKey.group(1) + id) : Optional.empty();
    }

    private static Optional<String> idOf(String node, NodeNames names) {
        List<Integer> ids = isName(node) ? nodesNamed(node, names) : List.of();
        return ids.size() == 1 ? Optional.of(Integer.toUnsignedString(ids.get(0))) : Optional.empty();
    }

    private static List<Integer> nodesNamed(String name, NodeNames names) {
        return names.byId().keySet().stream()
                .filter(id -> name.equals(names.byId().get(id)))
                .toList();
    }

    /** Returns whether a reference is one of the ids. The key {@code parents} also accepts an id with a sign. */
    private static boolean hasId(String node, Collection<Integer> ids) {
        try {
            long number = Long.parseLong(node);
            return ids.stream().anyMatch(id -> number == id || number == Integer.toUnsignedLong(id));
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
