package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.node.ExitStatus;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the table of exit statuses in docs/operations.md against the code and the help. */
class ExitStatusPageTest {
    private static final Path PAGE = Path.of("../../docs/operations.md");

    /** Success, the JVM's status for ExitOnOutOfMemoryError, and the cfg service's for a kill by another node. */
    private static final Set<Integer> WITHOUT_CONSTANT = Set.of(0, 3, 255);

    /** A phrase that the table must use for each constant, so that exchanged numbers are detected. */
    private static final Map<String, String> PHRASES = Map.of(
            "OTHER", "options",
            "LOGGING", "logging",
            "CONFIGURATION", "configuration",
            "FATAL", "fatal",
            "STATE_DIRECTORY", "`system.state_dir`",
            "PID_FILE", "cannot be written",
            "BUSY", "Another process",
            "ALREADY_RUNNING", "Another process",
            "SERVICE", "service",
            "RING_ID", "ring id");

    @Test
    void tableHasExactlyTheStatusesOfTheCode() throws Exception {
        Map<Integer, String> table = table();
        Set<Integer> statuses = new TreeSet<>(WITHOUT_CONSTANT);
        for (Class<?> type : List.of(ExitStatus.class, NodeFailure.class)) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getType() == int.class
                        && Modifier.isStatic(field.getModifiers())
                        && !field.isAnnotationPresent(Deprecated.class)) {
                    int status = field.getInt(null);
                    statuses.add(status);
                    String phrase = PHRASES.getOrDefault(field.getName(), field.getName());
                    assertTrue(table.getOrDefault(status, "").contains(phrase), field + " is " + status);
                }
            }
        }
        assertEquals(statuses, table.keySet());
    }

    @Test
    void helpHasTheStatusesOfTheTable() throws IOException {
        assertEquals(
                table().keySet(),
                statuses("(?m)^  (\\d+) +(.*)", NodeArguments.USAGE).keySet());
    }

    private static Map<Integer, String> table() throws IOException {
        return statuses("(?m)^\\| (\\d+) \\|(.*)", Files.readString(PAGE));
    }

    private static Map<Integer, String> statuses(String rowPattern, String text) {
        Map<Integer, String> statuses = new TreeMap<>();
        Pattern.compile(rowPattern)
                .matcher(text)
                .results()
                .forEach(row -> statuses.put(Integer.valueOf(row.group(1)), row.group(2)));
        return statuses;
    }
}
