package carousel.framework;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Builds the text of a {@code corosync.conf} key by key. Not thread-safe. */
public final class ConfigurationText {
    private static final Set<String> SECTIONS = Set.of("totem", "quorum", "logging", "system", "resources", "cfg");

    private final Map<String, Map<String, String>> sections = new LinkedHashMap<>();

    /**
     * An entry of the node list.
     *
     * @param addresses one address per link, starting with link 0
     */
    public record Member(int id, String name, List<String> addresses) {}

    /** Creates an empty configuration. */
    public ConfigurationText() {}

    /** Creates an independent copy. */
    public ConfigurationText(ConfigurationText other) {
        other.sections.forEach((name, keys) -> sections.put(name, new LinkedHashMap<>(keys)));
    }

    /**
     * Sets any key except those of nodes and interfaces.
     *
     * @param key the section and key, for example {@code totem.knet_compression_model}
     * @param value the value as it would appear in the file
     * @throws IllegalArgumentException if the section is not one of totem, quorum, logging, system, resources and cfg,
     *     or if the value spans several lines
     */
    public void set(String key, String value) {
        int dot = key.lastIndexOf('.');
        String section = dot < 0 ? "" : key.substring(0, dot);
        if (!SECTIONS.contains(section)) {
            throw new IllegalArgumentException("The key \"" + key + "\" is in the section \"" + section
                    + "\", expected one of " + new TreeSet<>(SECTIONS) + ".");
        }
        if (value.lines().count() > 1 || key.lines().count() > 1) {
            throw new IllegalArgumentException(
                    "The value of \"" + key.lines().findFirst().orElse("") + "\" has a line break, expected one line.");
        }
        sections.computeIfAbsent(section, name -> new LinkedHashMap<>()).put(key.substring(dot + 1), value);
    }

    /** Returns the value of a key, or an empty string if it is not set. */
    public String value(String section, String key) {
        return sections.getOrDefault(section, Map.of()).getOrDefault(key, "");
    }

    /**
     * Returns the whole file. It is the same for all nodes; each node finds its entry by name or address.
     *
     * @param links the keys for every interface section, for example {@code mcastport}
     */
    public String text(List<Member> members, Map<String, String> links) {
        StringBuilder text = new StringBuilder();
        int linkCount = members.stream()
                .mapToInt(member -> member.addresses().size())
                .max()
                .orElse(0);
        sections.forEach((section, keys) -> {
            text.append(section).append(" {\n");
            put(text, "    ", keys);
            if (section.equals("totem")) {
                for (int link = 0; link < linkCount; link++) {
                    text.append("    interface {\n        linknumber: ")
                            .append(link)
                            .append('\n');
                    put(text, "        ", links);
                    text.append("    }\n");
                }
            }
            text.append("}\n");
        });
        text.append("nodelist {\n");
        for (Member member : members) {
            text.append("    node {\n        name: ")
                    .append(member.name())
                    .append("\n        nodeid: ")
                    .append(member.id())
                    .append('\n');
            for (int link = 0; link < member.addresses().size(); link++) {
                text.append("        ring")
                        .append(link)
                        .append("_addr: ")
                        .append(member.addresses().get(link))
                        .append('\n');
            }
            text.append("    }\n");
        }
        return text.append("}\n").toString();
    }

    private static void put(StringBuilder text, String indent, Map<String, String> keys) {
        keys.forEach((key, value) ->
                text.append(indent).append(key).append(": ").append(value).append('\n'));
    }
}
