package carousel.service.maglev.internal.keepalived;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** A section of {@code corosync.conf} that is being written. Keys and subsections keep their order. */
final class GeneratedSection {
    /** With the key and the indentation, such a value still fits into Corosync's 512 bytes per line. */
    static final int MAX_VALUE_BYTES = 400;

    private static final int MAX_NAME_LENGTH = 56;
    private static final Pattern NOT_IN_NAME = Pattern.compile("[^A-Za-z0-9_-]+");
    private static final Pattern NOT_IN_VALUE = Pattern.compile("[{}\\p{Cc}]");

    private final Map<String, String> values = new LinkedHashMap<>();
    private final Map<String, GeneratedSection> sections = new LinkedHashMap<>();
    private final Map<String, Integer> nameCounts = new LinkedHashMap<>();

    /** Returns whether Corosync would read the text back as a value. It has no quoting, so a brace opens a section. */
    static boolean isWritable(String value) {
        return value.getBytes(StandardCharsets.UTF_8).length <= MAX_VALUE_BYTES
                && !NOT_IN_VALUE.matcher(value).find();
    }

    /** Sets a key. The value must be {@linkplain #isWritable writable}. */
    GeneratedSection set(String key, Object value) {
        if (!isWritable(value.toString())) {
            throw new IllegalArgumentException("The value of " + key + " cannot be written to corosync.conf.");
        }
        values.put(key, value.toString());
        return this;
    }

    /** Returns the subsection with this name, and creates it if necessary. */
    GeneratedSection section(String name) {
        return sections.computeIfAbsent(name, _ -> new GeneratedSection());
    }

    /** Adds a subsection under a valid, unused name that resembles the wanted one, and returns that name. */
    String add(String wantedName, GeneratedSection section) {
        String valid = NOT_IN_NAME.matcher(wantedName).replaceAll("_");
        String base = valid.isEmpty() ? "unnamed" : valid.substring(0, Math.min(valid.length(), MAX_NAME_LENGTH));
        String name = base;
        // In a reference to a check, "none" means that there is no check.
        while (sections.containsKey(name) || name.equals("none")) {
            name = base + "_" + (nameCounts.merge(base, 1, Integer::sum) + 1);
        }
        sections.put(name, section);
        return name;
    }

    /** Returns all keys below this section by their full names. */
    Map<String, String> keys(String prefix) {
        Map<String, String> keys = new LinkedHashMap<>();
        values.forEach((key, value) -> keys.put(prefix + key, value));
        sections.forEach((name, section) -> keys.putAll(section.keys(prefix + name + ".")));
        return keys;
    }

    /** Appends the section in the syntax of {@code corosync.conf}. */
    void write(StringBuilder text, String name, String indent) {
        String inner = indent + "    ";
        text.append(indent).append(name).append(" {\n");
        values.forEach((key, value) ->
                text.append(inner).append(key).append(": ").append(value).append('\n'));
        sections.forEach((subsection, section) -> {
            if (!section.keys("").isEmpty()) {
                section.write(text, subsection, inner);
            }
        });
        text.append(indent).append("}\n");
    }
}
