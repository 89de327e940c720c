package carousel.shell.internal.server;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The shell commands that exist only in the {@code full} distribution. */
final class OptionalCommands {
    private static final String SCOPE = "carousel:";
    private static final Map<String, String> BUNDLES = Map.of(
            "console", "carousel.console",
            "incident", "carousel.console",
            "deploy", "carousel.administration",
            "undeploy", "carousel.administration",
            "on", "carousel.administration",
            "config", "carousel.administration",
            "maglev", "carousel.service.maglev",
            "satellites", "carousel.service.satellite");

    private OptionalCommands() {}

    /** Returns a message that names the bundle for a missing command, or null if no distribution has the command. */
    static @Nullable String advice(String command) {
        String name = command.startsWith(SCOPE) ? command.substring(SCOPE.length()) : command;
        String bundle = BUNDLES.get(name);
        return bundle == null
                ? null
                : "The command " + name + " needs the bundle " + bundle
                        + ", which is part of the distribution \"full\". It is not running or not configured on this node.";
    }
}
