package carousel.cluster.internal.preview;

import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ConfigText.Item;
import carousel.cluster.internal.store.ConfigText.Section;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives each setting of a file a unique name, such as {@code sam.application[web].command}. */
final class NamedSettings {
    /** The keys of which every occurrence counts. For any other key, the last one does. */
    private static final Set<String> REPEATABLE = Set.of("uid", "gid", "memberaddr");

    /** The sections of which each instance stands alone. Any other sections with equal names are merged. */
    private static final Set<String> NUMBERED = Set.of("nodelist.node", "sam.application");

    private record Named(Section section, String name) {}

    private NamedSettings() {}

    /** Returns the values by name, in the order of the file. */
    static Map<String, String> of(ConfigText text) {
        SortedMap<Item, String> names = new TreeMap<>(Comparator.comparingInt(Item::line));
        Map<String, Integer> counts = new HashMap<>();
        Deque<Named> parents = new ArrayDeque<>();
        List<Section> sections = text.sections().stream()
                .sorted(Comparator.comparingInt(Section::first))
                .toList();
        for (Section section : sections) {
            while (!parents.isEmpty() && parents.element().section().last() < section.first()) {
                parents.pop();
            }
            Named parent = parents.peek();
            String name = parent == null
                    ? ""
                    : parent.name()
                            + section.path().substring(parent.section().path().length())
                            + label(section);
            int count = NUMBERED.contains(section.path()) ? counts.merge(name, 1, Integer::sum) : 1;
            String unique = count == 1 ? name : name + "#" + count;
            parents.push(new Named(section, unique));
            section.items().forEach(item -> names.put(item, unique.isEmpty() ? item.key() : unique + "." + item.key()));
        }
        Map<String, String> settings = new LinkedHashMap<>();
        names.forEach((item, name) -> settings.merge(
                name,
                item.value(),
                (earlier, later) -> REPEATABLE.contains(item.key()) && name.matches("(uidgid|totem)\\..*")
                        ? earlier + ", " + later
                        : later));
        return settings;
    }

    private static String label(Section section) {
        String label = switch (section.path()) {
            case "nodelist.node" ->
                section.value("name").or(() -> section.value("nodeid")).orElse("?");
            case "sam.application" -> section.value("name").orElse("?");
            case "totem.interface" -> section.value("linknumber").orElse("0");
            case "logging.logger_subsys" -> section.value("subsys").orElse("?");
            case "logging.logging_daemon" ->
                Stream.of(section.value("name"), section.value("subsys"))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining(" "));
            default -> "";
        };
        return label.isEmpty() ? "" : "[" + label + "]";
    }
}
