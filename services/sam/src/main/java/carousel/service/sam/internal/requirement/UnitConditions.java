package carousel.service.sam.internal.requirement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the paths without which systemd does not start a unit, such as the configuration of a PostgreSQL instance. It
 * reads the unit's files, because {@code systemctl show} does not print conditions.
 */
final class UnitConditions {
    private static final Pattern SETTING = Pattern.compile("\\s*(Assert|Condition)(\\w+)\\s*=\\s*(.*?)\\s*");
    private static final List<String> NEED_A_PATH =
            List.of("PathExists", "PathIsDirectory", "DirectoryNotEmpty", "FileNotEmpty", "FileIsExecutable");

    private record Condition(String group, String path) {}

    private UnitConditions() {}

    /** Returns the paths. It omits negated and alternative conditions, and those whose path it cannot expand. */
    static List<String> requiredPaths(Map<String, String> unit) {
        List<String> files = new ArrayList<>(List.of(unit.getOrDefault("FragmentPath", "")));
        files.addAll(List.of(unit.getOrDefault("DropInPaths", "").split(" ", -1)));
        files.removeIf(String::isEmpty);
        List<Condition> conditions = new ArrayList<>();
        try {
            for (String file : files) {
                Files.readAllLines(Path.of(file)).forEach(line -> apply(line, conditions));
            }
        } catch (IOException | InvalidPathException e) {
            return List.of(); // that file might reset the conditions
        }
        String instance = instanceOf(unit.getOrDefault("Id", ""));
        return conditions.stream()
                .map(condition -> condition.path().replace("%i", instance).replace("%I", instance.replace('-', '/')))
                .filter(path -> path.matches("/[^%\\\\]*"))
                .toList();
    }

    private static void apply(String line, List<Condition> conditions) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return;
        }
        if (setting.group(3).isEmpty()) { // an empty value resets all assertions, or all conditions
            conditions.removeIf(earlier -> earlier.group().equals(setting.group(1)));
        } else if (NEED_A_PATH.contains(setting.group(2))) {
            conditions.add(new Condition(setting.group(1), setting.group(3)));
        }
    }

    private static String instanceOf(String name) {
        int at = name.indexOf('@');
        return at < 0 ? "" : name.substring(at + 1, name.lastIndexOf('.'));
    }
}
