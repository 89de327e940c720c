package carousel.service.sam.internal.host;

import java.util.List;
import java.util.Map;

/**
 * Sets an application's variables only for its own program.
 *
 * <p>Variables such as {@code LD_LIBRARY_PATH} must not affect the programs that prepare the start as root, and a shell
 * among those would drop some names. Nor may the values appear in arguments, which all users can read. They are
 * therefore passed under other names, and {@code env} restores them last.
 */
final class DeferredVariables {
    private static final String PREFIX = "CAROUSEL_SAM_VARIABLE_";

    private DeferredVariables() {}

    /** Appends a command that runs with these variables. */
    static void appendCommand(ProcessBuilder builder, Map<String, String> variables, List<String> arguments) {
        Map<String, String> environment = builder.environment();
        if (!variables.isEmpty()) {
            StringBuilder removals = new StringBuilder();
            StringBuilder assignments = new StringBuilder();
            variables.forEach((variable, value) -> {
                String deferred = PREFIX + environment.size();
                environment.put(deferred, variable + "=" + value);
                removals.append("-u ").append(deferred).append(' ');
                assignments.append(" ${").append(deferred).append('}');
            });
            builder.command().addAll(List.of("env", "-S", removals + "--" + assignments));
        }
        if (arguments.get(0).contains("=")) { // env would take the program for an assignment
            builder.command().addAll(List.of("/usr/bin/nice", "-n", "0"));
        }
        builder.command().addAll(arguments);
    }
}
