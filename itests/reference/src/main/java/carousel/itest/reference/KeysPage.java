package carousel.itest.reference;

import carousel.config.internal.grammar.Grammar;
import carousel.config.internal.keys.UnusedKeys;
import carousel.config.internal.reload.ReadOnlyKeys;
import carousel.text.value.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the tables of the reference of configuration keys. */
final class KeysPage {
    private static final String PATH = "docs/reference/configuration-keys.md";
    private static final String MAGLEV = "maglev.";

    /** Carousel's own sections and files. Their values are strings in cmap, which the features parse. */
    private static final Pattern OWN = Pattern.compile("(sam|satellites|maglev)(\\..*)?|.*\\.(cfg|properties)");

    private KeysPage() {}

    static Page generate(Path root) throws IOException {
        List<DefinedKey> keys = DefinedKey.findAll(root);
        checkKnownToParser(keys);
        Map<String, String> sections = new HashMap<>();
        keys.stream()
                .collect(Collectors.groupingBy(key -> key.table().id()))
                .forEach((id, keysOfTable) -> sections.put(id, table(keysOfTable)));
        sections.put("quorum-device-program", names(Grammar.keysOfQuorumDevice()));
        sections.put("obsolete", names(Grammar.obsoleteKeys()));
        return Page.read(root, PATH).with(sections);
    }

    /**
     * Checks that the parser of corosync.conf knows exactly the keys that other bundles define. It cannot use their
     * definitions, because it must also work without these bundles.
     */
    static void checkKnownToParser(List<DefinedKey> keys) {
        Set<String> defined = keys.stream()
                .filter(key -> !Grammar.uses(key.table()))
                .map(DefinedKey::path)
                .filter(path -> Grammar.listsKeysOf(path.substring(0, path.lastIndexOf('.'))))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> undefined = Grammar.pathsOfOtherBundles();
        undefined.removeAll(defined);
        defined.removeAll(Grammar.pathsOfOtherBundles());
        if (!defined.isEmpty() || !undefined.isEmpty()) {
            throw new IllegalArgumentException("KnownKeys.OF_OTHER_BUNDLES lacks the defined keys " + defined
                    + ", and has the undefined keys " + undefined + ".");
        }
    }

    /** Returns the table of one section's keys. It has the column "Reload" only if a reload does not apply them all. */
    static String table(List<DefinedKey> keys) {
        if (keys.get(0).table() == UnusedKeys.TABLE) {
            return header("Key", "Reason") + rows(keys, key -> row(code(key.name()), key.description()));
        }
        if (keys.stream().allMatch(key -> reload(key) == Key.Reload.YES)) {
            return header("Key", "Type", "Default", "Meaning")
                    + rows(keys, key -> row(name(key), type(key), defaultValue(key), key.description()));
        }
        return header("Key", "Type", "Default", "Reload", "Meaning") + rows(keys, KeysPage::row);
    }

    private static String rows(List<DefinedKey> keys, Function<DefinedKey, String> format) {
        return keys.stream().map(format).collect(Collectors.joining());
    }

    private static Key.Reload reload(DefinedKey key) {
        return ReadOnlyKeys.contains(key.path())
                ? Key.Reload.RESTART
                : key.key().reload();
    }

    private static String name(DefinedKey key) {
        return code(key.path().startsWith(MAGLEV) ? key.path().substring(MAGLEV.length()) : key.name());
    }

    static String row(DefinedKey key) {
        return row(name(key), type(key), defaultValue(key), Key.label(reload(key)), key.description());
    }

    private static String type(DefinedKey key) {
        String section = key.table().section();
        Key.Type type = key.key().type();
        List<String> choices =
                type.kind() == Key.Kind.CHOICE ? type.choices() : Grammar.allowedValues(section, key.name());
        if (!choices.isEmpty()) {
            return codes(choices);
        }
        String range = type.min() + " to " + type.max();
        if (!OWN.matcher(section).matches()) {
            return Grammar.type(section, key.name()) + (type.kind() == Key.Kind.RANGE ? ", " + range : "");
        }
        return switch (type.kind()) {
            case TEXT, CHOICE -> "str";
            case LIST -> "list";
            case FLAG -> "boolean";
            case NUMBER -> "number";
            case RANGE -> range;
        };
    }

    private static String defaultValue(DefinedKey defined) {
        Key key = defined.key();
        if (!key.defaultInWords().isEmpty()) {
            return key.defaultInWords();
        }
        if (key.type().kind() == Key.Kind.FLAG && defined.table().section().endsWith(".cfg")) {
            return code(Boolean.toString(key.isOnByDefault()));
        }
        String value = key.defaultValue();
        return value.isEmpty() ? "none" : value.matches("-?[0-9]+") ? value : code(value);
    }

    private static String names(Map<String, String> keysBySection) {
        List<String> rows = new ArrayList<>();
        new TreeMap<>(keysBySection)
                .forEach((section, keys) -> rows.add(
                        row(section.isEmpty() ? "top level" : code(section), codes(List.of(keys.split(" ", -1))))));
        return header("Section", "Keys") + String.join("", rows);
    }

    private static String header(String... titles) {
        return row(titles) + "|---".repeat(titles.length) + "|\n";
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String codes(List<String> texts) {
        return texts.stream().map(KeysPage::code).collect(Collectors.joining(", "));
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
