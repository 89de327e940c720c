package carousel.config.internal;

import carousel.config.internal.grammar.FileNames;
import carousel.config.internal.installation.NodeInstallation.Directories;
import carousel.text.command.CommandFailure;
import carousel.text.command.Getopt;
import carousel.text.command.Getopt.LongOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final String PROGRAM = "carousel check";
    private static final Path DEFAULT_FILE = Path.of("/etc/corosync/corosync.conf");

    // Control characters stand for the options that have no short form.
    private static final char NODE = 1;
    private static final char TRANSPORT = 2;
    private static final char ETC = 3;
    private static final char DEPLOY = 4;
    private static final char STATE = 5;
    /** Ignored. "carousel-node -t" passes its whole command line to this program. */
    private static final char PROCESS_NAME = 6;

    private static final char STRICT = 7;
    private static final String LETTERS = "c:th\1:\2:\3:\4:\5:\6:";
    private static final List<LongOption> NAMES = List.of(
            new LongOption("node", NODE),
            new LongOption("transport", TRANSPORT),
            new LongOption("etc", ETC),
            new LongOption("deploy", DEPLOY),
            new LongOption("state", STATE),
            new LongOption("process-name", PROCESS_NAME),
            new LongOption("strict", STRICT),
            new LongOption("help", 'h'));

    /**
     * Parses the arguments.
     *
     * @param home the directory of the distribution
     * @throws CommandFailure for a usage error
     */
    static CheckOptions parse(Path home, String... arguments) throws CommandFailure {
        Getopt line = Getopt.parseUnabbreviated(PROGRAM, LETTERS, NAMES, List.of(arguments));
        List<String> files = new ArrayList<>(line.operands());
        files.addAll(line.values('c'));
        if (files.size() > 1) {
            throw new CommandFailure(PROGRAM + ": only one file can be checked at a time");
        }
        String state = line.last(STATE);
        return new CheckOptions(
                files.isEmpty() ? DEFAULT_FILE : path(files.getFirst()),
                line.last(NODE),
                line.values(TRANSPORT),
                new Directories(
                        home,
                        directory(home, "etc", line.last(ETC)),
                        directory(home, "deploy", line.last(DEPLOY)),
                        state == null ? home.resolve("state") : path(state).toAbsolutePath()),
                line.has(STRICT),
                line.has('t'),
                line.has('h'));
    }

    /** Returns a directory. One that the user names must exist, or a misspelt name would pass as an empty directory. */
    private static Path directory(Path home, String name, @Nullable String value) throws CommandFailure {
        Path directory = value == null ? home.resolve(name) : path(value).toAbsolutePath();
        if (value != null && !Files.isDirectory(directory)) {
            throw new CommandFailure(PROGRAM + ": --" + name + " " + directory + " is not a directory");
        }
        return directory;
    }

    private static Path path(String name) throws CommandFailure {
        Path path = FileNames.path(name);
        if (path == null) {
            throw new CommandFailure(PROGRAM + ": \"" + name + "\" is not a valid path");
        }
        return path;
    }
}
