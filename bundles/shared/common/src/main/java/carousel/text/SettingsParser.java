package carousel.text;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Computes the values of the settings of one file, which may refer to each other. */
final class SettingsParser {
    /** The longest chain of keys that refer to each other. The limit prevents a stack overflow. */
    private static final int MAX_CHAIN = 64;

    private static final Pattern TRAILING_COMMENT = Pattern.compile("(^|\\h)#");

    /** Single quotes, and the typographic quotes that word processors insert. */
    private static final Pattern OTHER_QUOTES =
            Pattern.compile("['\u2018\u201c\u201e].*['\u2019\u201c\u201d]", Pattern.DOTALL);

    private final String file;
    private final Function<String, @Nullable String> properties;
    private final Map<String, SettingsLine> lines = new LinkedHashMap<>();
    private final Map<String, Object> values = new HashMap<>();
    private final Set<String> inProgress = new HashSet<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Whether values like {@code I"5"} or {@code ["a"]} are typed. As in Apache Felix, all must be typed or quoted. */
    private final boolean isTyped;

    SettingsParser(String file, List<SettingsLine> settings, Function<String, @Nullable String> properties) {
        this.file = file;
        this.properties = properties;
        isTyped = settings.stream().map(SettingsLine::value).allMatch(TypedValues::isTyped);
        ValueExpansion ofKeys = new ValueExpansion(name -> null, mistake -> {});
        for (SettingsLine line : settings) {
            String key = ofKeys.expand(line.key());
            if (key.isEmpty()) {
                errors.add(file + ":" + line.number() + ": the line has no key and is ignored; write KEY = VALUE");
            } else if (lines.put(key, line) != null) {
                report(key, line, SettingsMistake.REPEATED_KEY);
            }
        }
    }

    SettingsFile parse() {
        Map<String, Object> inOrder = new LinkedHashMap<>();
        lines.forEach((key, line) -> inOrder.put(key, value(key, line)));
        return new SettingsFile(inOrder, errors, warnings);
    }

    private Object value(String key, SettingsLine line) {
        Object value = values.get(key);
        if (value == null) {
            Set<SettingsMistake> mistakes = EnumSet.noneOf(SettingsMistake.class);
            inProgress.add(key);
            value = compute(line.value(), mistakes);
            inProgress.remove(key);
            if (line.swallowsSetting()) {
                mistakes.add(SettingsMistake.SWALLOWED_SETTING);
            }
            mistakes.forEach(mistake -> report(key, line, mistake));
            values.put(key, value);
        }
        return value;
    }

    private Object compute(String written, Set<SettingsMistake> mistakes) {
        ValueExpansion expansion = new ValueExpansion(this::reference, mistakes::add);
        if (isTyped || TypedValues.QUOTED.matcher(written).matches()) {
            Object value = TypedValues.convert(written, expansion::expand);
            if (value != null) {
                mistakes.remove(SettingsMistake.CONTROL_ESCAPE);
                return value;
            }
        }
        if (TRAILING_COMMENT.matcher(written).find()) {
            mistakes.add(SettingsMistake.TRAILING_COMMENT);
        }
        if (OTHER_QUOTES.matcher(written).matches()) {
            mistakes.add(SettingsMistake.OTHER_QUOTES);
        }
        return expansion.expand(written);
    }

    private @Nullable String reference(String name) {
        SettingsLine line = lines.get(name);
        if (line != null && !inProgress.contains(name) && inProgress.size() < MAX_CHAIN) {
            return value(name, line).toString();
        }
        return name.startsWith(SettingsFile.ENVIRONMENT)
                ? System.getenv(name.substring(SettingsFile.ENVIRONMENT.length()))
                : properties.apply(name);
    }

    private void report(String key, SettingsLine line, SettingsMistake mistake) {
        // Omit the key if the line has no value: such a "key" may be part of a secret that was wrapped onto its own
        // line.
        String subject = line.value().isEmpty() ? "the value" : "the value of " + key;
        (mistake.isError() ? errors : warnings).add(file + ":" + line.number() + ": " + subject + " " + mistake.text());
    }
}
