package carousel.itest.doubles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads tables of configuration keys from the manual, so that a module's tests can check them against its code. */
public final class ManualPage {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern LITERAL = Pattern.compile("`([^`]+)`|([0-9]+)(?: ms| \\(\\w+\\))?");

    private ManualPage() {}

    /**
     * Returns the column "Default" of a section's tables, by key. A default such as {@code 2000 ms} is returned as it
     * would be written in corosync.conf. A default that is described in words is returned in angle brackets.
     *
     * @param page the name of a file in {@code docs}
     * @param heading the section's heading line, such as {@code ## Keys}
     */
    public static Map<String, String> defaults(String page, String heading) throws IOException {
        Map<String, String> defaults = new LinkedHashMap<>();
        List<String> lines = Files.readAllLines(manual().resolve(page));
        int column = -1;
        for (String line :
                lines.stream().dropWhile(text -> !text.equals(heading)).skip(1).toList()) {
            List<String> cells = List.of(line.split("\\s*\\|\\s*", -1));
            if (line.startsWith("#")) {
                break;
            } else if (line.startsWith("| Key |")) {
                column = cells.indexOf("Default");
            } else if (line.startsWith("| `") && column >= 0) {
                String value = value(cells.get(column));
                CODE.matcher(cells.get(1)).results().forEach(key -> defaults.put(key.group(1), value));
            }
        }
        if (defaults.isEmpty()) {
            throw new IOException(page + " has no table of defaults under the heading " + heading);
        }
        return defaults;
    }

    private static String value(String cell) {
        Matcher literal = LITERAL.matcher(cell);
        return literal.matches() ? literal.group(literal.group(1) == null ? 2 : 1) : "<" + cell + ">";
    }

    private static Path manual() throws IOException {
        for (Path directory = Path.of("").toAbsolutePath(); directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("docs/configuration-keys.md"))) {
                return directory.resolve("docs");
            }
        }
        throw new IOException("The test does not run inside the source tree.");
    }
}
