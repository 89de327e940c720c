package carousel.service.sam.internal.application.requirement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what a service is certain to lack on this host. Any earlier step of a start can create a file or an account,
 * so the result is certain only for the first step: the first command of the first unit, if its dependencies are
 * already active. Only a real start shows the rest.
 */
public final class UnitRequirements {
    /** With one of these, the service sees other files than the host, or systemd creates some. */
    private static final List<String> OWN_FILES = List.of(
            "RootDirectory",
            "RootImage",
            "BindPaths",
            "BindReadOnlyPaths",
            "MountImages",
            "ExtensionImages",
            "ExtensionDirectories",
            "StateDirectory",
            "CacheDirectory",
            "LogsDirectory",
            "ConfigurationDirectory");

    private static final List<String> EARLIER_COMMANDS = List.of("ExecConditionEx", "ExecStartPreEx");
    private static final List<String> DEPENDENCIES = List.of("Requires", "Wants", "BindsTo", "Upholds");

    /** The properties that {@link #problem} needs. */
    public static final String PROPERTIES = "ExecStartEx,User,Group,DynamicUser,WorkingDirectory,EnvironmentFiles,"
            + String.join(",", OWN_FILES) + "," + String.join(",", EARLIER_COMMANDS) + ","
            + String.join(",", DEPENDENCIES);

    private static final Pattern COMMAND = Pattern.compile("\\{ path=(.*?) ; argv\\[]=.* ; flags=([a-z -]*) ; .*");
    private static final Pattern REQUIRED_FILE = Pattern.compile("(/[^*?\\[]*) \\(ignore_errors=no\\)");

    /** Queries the state of other units. */
    public interface Dependencies {
        /** Returns whether all units are active that these values of properties list. */
        boolean areActive(List<String> values) throws IOException;
    }

    /** Looks accounts up in the host's user database. */
    public interface Accounts {
        /** Throws with the reason if the user or the group is unknown. The group may be empty. */
        void require(String user, String group) throws IOException;
    }

    private UnitRequirements() {}

    /** Returns why the first unit of a chain would fail, without a final period. This may block. */
    public static Optional<String> problem(Map<String, String> unit, Dependencies dependencies, Accounts accounts)
            throws IOException {
        String name = value(unit, "Id");
        if (!name.endsWith(".service")) {
            return Optional.empty();
        }
        boolean isSingleStep = EARLIER_COMMANDS.stream()
                .allMatch(property -> value(unit, property).isEmpty());
        Optional<String> problem = isSingleStep ? accountProblem(unit, accounts) : Optional.empty();
        if (OWN_FILES.stream().allMatch(property -> value(unit, property).isEmpty())) {
            problem = problem.or(() -> programProblem(unit))
                    .or(() -> isSingleStep ? fileProblem(unit) : Optional.empty());
        }
        List<String> others =
                DEPENDENCIES.stream().map(property -> value(unit, property)).toList();
        return problem.isPresent() && dependencies.areActive(others)
                ? Optional.of("its unit " + name + " would fail: " + problem.get())
                : Optional.empty();
    }

    private static Optional<String> accountProblem(Map<String, String> unit, Accounts accounts) {
        String user = value(unit, "User");
        String group = value(unit, "Group");
        try {
            // systemd needs no entry in the database for a numeric id.
            if (!value(unit, "DynamicUser").equals("yes") && !user.matches("[0-9]*")) {
                accounts.require(user, group.matches("[0-9]*") ? "" : group);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> programProblem(Map<String, String> unit) {
        return Stream.of("ExecConditionEx", "ExecStartPreEx", "ExecStartEx")
                .flatMap(property -> value(unit, property).lines())
                .findFirst()
                .map(COMMAND::matcher)
                .filter(command -> command.matches() && !command.group(2).contains("ignore-failure"))
                .flatMap(command -> visiblePath(command.group(1)))
                .flatMap(file -> ProgramFiles.fileProblem(file).or(() -> ProgramFiles.interpreterProblem(file)));
    }

    /** systemd prints an optional directory with a leading "!", and the user's home as "~". */
    private static Optional<String> fileProblem(Map<String, String> unit) {
        return visiblePath(value(unit, "WorkingDirectory"))
                .filter(directory -> !Files.isDirectory(directory))
                .map(directory -> "its working directory " + directory + " does not exist")
                .or(() -> value(unit, "EnvironmentFiles")
                        .lines()
                        .map(REQUIRED_FILE::matcher)
                        .filter(Matcher::matches)
                        .flatMap(file -> visiblePath(file.group(1)).stream())
                        .filter(file -> !Files.exists(file))
                        .findFirst()
                        .map(file -> "there is no environment file " + file));
    }

    /** Returns an absolute path, unless the start fills its directory, or the node has a private copy of that. */
    private static Optional<Path> visiblePath(String name) {
        try {
            return name.startsWith("/") && !name.matches("(/var)?/(run|tmp)/.*")
                    ? Optional.of(Path.of(name))
                    : Optional.empty();
        } catch (InvalidPathException e) {
            return Optional.empty(); // this JVM's encoding cannot represent the name
        }
    }

    private static String value(Map<String, String> unit, String property) {
        return unit.getOrDefault(property, "");
    }
}
