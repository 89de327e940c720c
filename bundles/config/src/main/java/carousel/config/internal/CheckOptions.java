package carousel.config.internal;

import carousel.config.internal.grammar.FileNames;
import carousel.config.internal.installation.NodeInstallation.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@code carousel check}.
 *
 * @param isStrict whether a warning makes the check fail
 * @param hasCorosyncStatus whether the mistakes that {@code corosync -t} accepts are only warnings
 */
record CheckOptions(
        Path file,
        @Nullable String node,
        List<String> transports,
        Directories directories,
        boolean isStrict,
        boolean hasCorosyncStatus,
        boolean isHelp) {
    private static final Path DEFAULT_FILE = Path.of("/etc/corosync/corosync.conf");

    /**
     * Parses the arguments.
     *
     * @param home the directory of the distribution
     * @throws IllegalArgumentException for a usage error, with the message for the user
     */
    static CheckOptions parse(Path home, String... arguments) {
        List<Path> files = new ArrayList<>();
        List<String> transports = new ArrayList<>();
        String node = null;
        Path etc = home.resolve("etc");
        Path deploy = home.resolve("deploy");
        Path state = home.resolve("state");
        boolean isStrict = false;
        boolean hasCorosyncStatus = false;
        boolean isHelp = false;
        Deque<String> rest = new ArrayDeque<>(List.of(arguments));
        while (!rest.isEmpty() && !isHelp) {
            String argument = rest.pop();
            if (argument.matches("--(node|transport|etc|deploy|state|process-name)=.*")) {
                rest.push(argument.substring(argument.indexOf('=') + 1));
                argument = argument.substring(0, argument.indexOf('='));
            }
            switch (argument) {
                case "--help", "-h" -> isHelp = true;
                case "--strict" -> isStrict = true;
                case "-t" -> hasCorosyncStatus = true;
                case "-c" -> files.add(path(value(argument, rest)));
                case "--node" -> node = value(argument, rest);
                case "--transport" -> transports.add(value(argument, rest));
                case "--etc" -> etc = directory(argument, rest);
                case "--deploy" -> deploy = directory(argument, rest);
                case "--state" -> state = path(value(argument, rest)).toAbsolutePath();
                // Accepted and ignored, because "carousel-node -t" passes its whole command line to this program.
                case "--process-name" -> value(argument, rest);
                default -> {
                    if (argument.startsWith("-")) {
                        throw new IllegalArgumentException("unknown option " + argument);
                    }
                    files.add(path(argument));
                }
            }
        }
        if (files.size() > 1) {
            throw new IllegalArgumentException("only one file can be checked at a time");
        }
        return new CheckOptions(
                files.isEmpty() ? DEFAULT_FILE : files.get(0),
                node,
                transports,
                new Directories(home, etc, deploy, state),
                isStrict,
                hasCorosyncStatus,
                isHelp);
    }

    private static String value(String option, Deque<String> rest) {
        if (rest.isEmpty()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return rest.pop();
    }

    /**
     * Returns an option's value as a directory, which must exist. Otherwise a misspelt directory would be checked as if
     * it were empty, and pass.
     */
    private static Path directory(String option, Deque<String> rest) {
        Path directory = path(value(option, rest)).toAbsolutePath();
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(option + " " + directory + " is not a directory");
        }
        return directory;
    }

    private static Path path(String name) {
        Path path = FileNames.path(name);
        if (path == null) {
            throw new IllegalArgumentException("\"" + name + "\" is not a valid path");
        }
        return path;
    }
}
