package carousel.shell.internal.interpreter;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands whose bundles are missing from some distributions, or start on demand. */
public final class OptionalCommands {
    private record Source(String bundle, String distribution) {}

    private static final Source CONSOLE = new Source("carousel.console", "full");
    private static final Source ADMINISTRATION = new Source("carousel.administration", "full");
    private static final Map<String, Source> SOURCES = Map.of(
            "cluster", new Source("carousel.cluster", "standard"),
            "console", CONSOLE,
            "incident", CONSOLE,
            "deploy", ADMINISTRATION,
            "undeploy", ADMINISTRATION,
            "on", ADMINISTRATION,
            "config", ADMINISTRATION,
            "maglev", new Source("carousel.service.maglev", "full"),
            "satellites", new Source("carousel.service.satellite", "full"));

    private OptionalCommands() {}

    static boolean contains(String command) {
        return SOURCES.containsKey(command);
    }

    /** Returns the commands of these bundles, whether they are running or not. */
    public static List<String> of(List<String> bundles) {
        return SOURCES.entrySet().stream()
                .filter(entry -> bundles.contains(entry.getValue().bundle()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Explains why a command is missing. Returns nothing if no distribution has it. */
    static Optional<String> advice(String command, List<String> installedBundles) {
        return Optional.ofNullable(SOURCES.get(command))
                .map(source -> "The command " + command + " needs the bundle " + source.bundle()
                        + (installedBundles.contains(source.bundle())
                                ? ", which is stopped or not configured. Run \"bundle:diag " + source.bundle()
                                        + "\" for the reason."
                                : ", which is not installed. It is part of the distribution \"" + source.distribution()
                                        + "\"."));
    }
}
