package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ExitStatus;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the exit statuses in the node's help against the constants in the code. */
class ExitStatusHelpTest {
    /** Success, the JVM's status for ExitOnOutOfMemoryError, and the cfg service's for a kill by another node. */
    private static final Set<Integer> WITHOUT_CONSTANT = Set.of(0, 3, 255);

    /** A phrase that the help must use for each constant, so that exchanged numbers are detected. */
    private static final Map<String, String> PHRASES = Map.of(
            "OTHER", "usage error",
            "LOGGING", "logging",
            "CONFIGURATION", "configuration",
            "FATAL", "fatal",
            "STATE_DIRECTORY", "system.state_dir",
            "PID_FILE", "cannot be written",
            "BUSY", "another process",
            "ALREADY_RUNNING", "another process",
            "SERVICE", "service",
            "RING_ID", "ring id");

    @Test
    void helpHasExactlyTheStatusesOfTheCode() throws Exception {
        Map<Integer, String> help = statusesInHelp();
        Set<Integer> statuses = new TreeSet<>(WITHOUT_CONSTANT);
        for (Class<?> type : List.of(ExitStatus.class, NodeFailure.class)) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getType() == int.class
                        && Modifier.isStatic(field.getModifiers())
                        && !field.isAnnotationPresent(Deprecated.class)) {
                    int status = field.getInt(null);
                    statuses.add(status);
                    String phrase = PHRASES.getOrDefault(field.getName(), field.getName());
                    assertTrue(help.getOrDefault(status, "").contains(phrase), field + " is " + status);
                }
            }
        }
        assertEquals(statuses, help.keySet());
    }

    private static Map<Integer, String> statusesInHelp() {
        Map<Integer, String> statuses = new TreeMap<>();
        Pattern.compile("(?m)^  (\\d+) +(.*)")
                .matcher(NodeArguments.USAGE)
                .results()
                .forEach(row -> statuses.put(Integer.valueOf(row.group(1)), row.group(2)));
        return statuses;
    }
}
