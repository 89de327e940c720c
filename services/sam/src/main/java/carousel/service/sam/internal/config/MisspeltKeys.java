package carousel.service.sam.internal.config;

import carousel.text.value.Spelling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rejects keys of an application that resemble a known key, or have been removed. Ignoring such a key could run the
 * application as root, on all nodes or in another directory. Other unknown keys cause only a warning, when
 * corosync.conf is read.
 */
final class MisspeltKeys {
    /** Sorted like the list from which the parser of corosync.conf takes its suggestions. */
    private static final Set<String> KEYS = new TreeSet<>(SamKeys.TABLE.names());

    private static final Set<String> SECTIONS = Set.of("environment");

    private MisspeltKeys() {}

    /** Throws {@link IllegalArgumentException} for all removed keys, or else the first misspelt key or subsection. */
    static void reject(Set<String> keys) {
        List<String> removed = keys.stream()
                .filter(ApplicationKeys.SUCCESSORS::containsKey)
                .sorted()
                .map(key -> "its key " + key + " has been removed; rename it to " + ApplicationKeys.SUCCESSORS.get(key))
                .toList();
        if (!removed.isEmpty()) {
            throw new IllegalArgumentException(String.join(", and ", removed));
        }
        for (String key : new TreeSet<>(keys)) {
            int dot = key.indexOf('.');
            if (dot < 0) {
                reject("key", key, KEYS);
            } else {
                reject("section", key.substring(0, dot), SECTIONS);
                if (!SECTIONS.contains(key.substring(0, dot))) {
                    reject("key", key, KEYS); // such as memory.max
                }
            }
        }
    }

    /** Returns the value of the key that is a misspelling of {@code name}, if there is one. */
    static Optional<String> nameIn(Map<String, String> keys) {
        return new TreeSet<>(keys.keySet())
                .stream()
                        .filter(key -> !KEYS.contains(key) && "name".equals(Spelling.nearest(key, KEYS)))
                        .findFirst()
                        .map(keys::get);
    }

    private static void reject(String kind, String name, Set<String> known) {
        String meant = known.contains(name) ? null : Spelling.nearest(name, known);
        if (meant != null) {
            throw new IllegalArgumentException(
                    "its " + kind + " " + name + " is unknown; correct it to " + meant + " or remove it");
        }
    }
}
