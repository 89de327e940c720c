package carousel.cluster.internal.preview;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import carousel.cluster.internal.store.ConfigText;
import carousel.text.SecretValues;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The differences between two files, apart from the keys that the nodes maintain themselves. It is empty only if the
 * files differ in nothing but comments, blank lines, indentation and line endings. The components are members of the
 * commands' JSON.
 *
 * @param isRearranged whether the files have equal settings in another order or notation, which can matter too
 */
public record SettingsDiff(List<SettingChange> changes, boolean isRearranged) {
    private static final Pattern OUTER_BLANKS = Pattern.compile("^[ \t]++|(?<![ \t])[ \t]++\\z");

    public static SettingsDiff between(ConfigText before, ConfigText after) {
        Map<String, String> old = NamedSettings.of(comparable(before));
        Map<String, String> now = NamedSettings.of(comparable(after));
        Set<String> names = new LinkedHashSet<>(old.keySet());
        names.addAll(now.keySet());
        List<SettingChange> changes = names.stream()
                .filter(name -> !Objects.equals(old.get(name), now.get(name)))
                .map(name -> new SettingChange(name, shown(name, old), shown(name, now)))
                .toList();
        return new SettingsDiff(
                changes, changes.isEmpty() && !statements(before).equals(statements(after)));
    }

    private static ConfigText comparable(ConfigText text) {
        return text.without("totem", "config_version").without("totem", "keyfile");
    }

    private static @Nullable String shown(String name, Map<String, String> settings) {
        String value = settings.get(name);
        return value == null ? null : SecretValues.hide(name, value);
    }

    /** Returns the bytes of the lines that are not comments, without the blanks that never count. */
    private static List<String> statements(ConfigText text) {
        return Stream.of(new String(comparable(text).bytes().array(), ISO_8859_1).split("\r?\n", -1))
                .map(line -> OUTER_BLANKS.matcher(line).replaceAll(""))
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    public boolean isEmpty() {
        return changes.isEmpty() && !isRearranged;
    }

    /** Returns the names of the changed settings. */
    public List<String> names() {
        return changes.stream().map(SettingChange::name).toList();
    }

    /** Returns indented lines: one with "-" for each old value, and one with "+" for each new value. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        changes.forEach(change -> lines.addAll(change.lines()));
        if (isRearranged) {
            lines.add("  the order, grouping or notation of settings");
        }
        return lines;
    }
}
