package carousel.administration.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code etc/carousel.administration.cfg} says.
 *
 * @param groups whose configuration this node takes, beginning with {@link #ALL}
 */
record Settings(Path key, List<String> groups) {
    static final String PID = "carousel.administration";
    static final String ALL = "all";

    /** A byte order mark, read as UTF-8 or as Latin-1. */
    private static final String BOM = "^(\uFEFF|\u00EF\u00BB\u00BF)";

    /** @param etc where a relative name begins */
    static Settings of(Map<String, Object> properties, Path etc) throws Refusal {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        properties.forEach((name, value) ->
                values.put(name.replaceFirst(BOM, ""), value.toString().strip()));
        String key = values.getOrDefault("key", "");
        if (key.isEmpty()) {
            throw new Refusal(
                    etc.resolve(PID + ".cfg")
                            + " has no line key=FILE (in UTF-8); \"carousel keygen -k FILE\" writes a key, and every node needs the same");
        }
        List<String> groups = new ArrayList<>(List.of(ALL));
        for (String group : values.getOrDefault("groups", "").split("[,\\h]+", -1)) {
            if (!group.isEmpty()) {
                groups.add(group(group));
            }
        }
        return new Settings(etc.resolve(key), groups.stream().distinct().toList());
    }

    static String group(String word) throws Refusal {
        return name("group", word).toLowerCase(Locale.ROOT);
    }

    /** Checks the name of a group, a PID or a key. */
    static String name(String kind, String word) throws Refusal {
        if (!word.matches("[\\w.$~-]{1,255}")) {
            throw new Refusal("\"" + Report.printable(word) + "\" is no " + kind
                    + ", expected 1 to 255 letters, digits and . _ - $ ~");
        }
        return word;
    }
}
