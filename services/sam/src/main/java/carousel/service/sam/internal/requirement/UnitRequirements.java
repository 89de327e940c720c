package carousel.service.sam.internal.requirement;

import carousel.service.sam.internal.disk.MountPoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that this host has the programs, accounts, working directories and required files of a chain of units. It
 * reports only what is certain to fail, so it skips each path that the start itself may provide. Use an object once.
 */
public final class UnitRequirements {
    /** The properties that {@link #problem} needs. */
    public static final String PROPERTIES = "Type,ExecStartEx,ExecStartPreEx,ExecSearchPath,User,Group,"
            + "SupplementaryGroups,DynamicUser,WorkingDirectory,EnvironmentFiles,RootDirectory,RootImage,BindPaths,"
            + "BindReadOnlyPaths,MountImages,ExtensionImages,ExtensionDirectories,StateDirectory,CacheDirectory,"
            + "LogsDirectory,ConfigurationDirectory,Requires,Wants,BindsTo,FragmentPath,DropInPaths";

    /** With one of these, the service sees other files than the host. */
    private static final List<String> OWN_FILE_SYSTEM = List.of(
            "RootDirectory",
            "RootImage",
            "BindPaths",
            "BindReadOnlyPaths",
            "MountImages",
            "ExtensionImages",
            "ExtensionDirectories");

    /** systemd creates the directories that these properties list, below these parents. */
    private static final Map<String, String> CREATED_BELOW = Map.of(
            "StateDirectory", "/var/lib",
            "CacheDirectory", "/var/cache",
            "LogsDirectory", "/var/log",
            "ConfigurationDirectory", "/etc");

    /** Other units create files in the first directory, and the node has private copies of the others. */
    private static final List<Path> VOLATILE = paths("/run", "/tmp", "/var/tmp");

    private static final List<Path> OF_PACKAGES = paths("/usr", "/bin", "/sbin", "/lib");
    private static final List<Path> SEARCH_PATH =
            paths("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    private static final Pattern COMMAND = Pattern.compile("\\{ path=(.*?) ; argv\\[]=.* ; flags=([a-z -]*) ; .*");
    private static final Pattern REQUIRED_FILE = Pattern.compile("(/[^*?\\[]*) \\(ignore_errors=no\\)");
    private static final int MAX_LINKS = 40;

    /** Looks accounts up in the host's user database. */
    public interface Accounts {
        /** Throws with the reason if the user or the group is unknown. The group may be empty. */
        User find(String user, String group) throws IOException;
    }

    /** An account. Its {@code home} is empty if it is not known. */
    public record User(int id, String home) {
        /** Stands for root, and for a user that exists only after the start. */
        private static final User UNRESTRICTED = new User(0, "");
    }

    private final Accounts accounts;
    private final List<Path> provided = new ArrayList<>(VOLATILE);

    /** Whether the last step before the service is a script, which may mount or create anything. */
    private boolean followsScript;

    /** Prepares the check of a chain whose start activates these mount units. */
    public UnitRequirements(List<String> mounts, Accounts accounts) {
        this.accounts = accounts;
        mounts.forEach(mount -> path(MountPoints.of(mount)).ifPresent(provided::add));
    }

    private static List<Path> paths(String... names) {
        return Stream.of(names).map(Path::of).toList();
    }

    /** Returns the first reason, without a final period, why one of the units would fail. This may block. */
    public Optional<String> problem(List<Map<String, String>> units) {
        for (Map<String, String> unit : units) {
            String name = unit.getOrDefault("Id", "");
            Optional<String> problem = name.endsWith(".service") ? serviceProblem(unit) : Optional.empty();
            if (problem.isPresent()) {
                return Optional.of("its unit " + name + " would fail: " + problem.get());
            }
            followsScript = !MountPoints.isMount(name) && (followsScript || isOneshot(unit));
        }
        return Optional.empty();
    }

    private static boolean isOneshot(Map<String, String> unit) {
        return "oneshot".equals(unit.get("Type"));
    }

    private Optional<String> serviceProblem(Map<String, String> unit) {
        User user;
        try {
            user = lookUpAccounts(unit);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        CREATED_BELOW.forEach((property, parent) -> words(unit, property)
                .forEach(name -> path(parent + "/" + name.split("[/:]", -1)[0]).ifPresent(provided::add)));
        Optional<String> problem = settingsProblem(unit);
        if (problem.isPresent() || OWN_FILE_SYSTEM.stream().anyMatch(property -> isSet(unit, property))) {
            return problem;
        }
        return directoryProblem(unit, user)
                .or(() -> commandProblem(unit, "ExecStartPreEx", user.id(), true))
                .or(() -> commandProblem(unit, "ExecStartEx", user.id(), isOneshot(unit)));
    }

    private User lookUpAccounts(Map<String, String> unit) throws IOException {
        if ("yes".equals(unit.get("DynamicUser"))) {
            return User.UNRESTRICTED;
        }
        for (String group : words(unit, "SupplementaryGroups")) {
            accounts.find("0", group);
        }
        String user = unit.getOrDefault("User", "");
        String group = unit.getOrDefault("Group", "");
        return user.isEmpty() && group.isEmpty()
                ? User.UNRESTRICTED
                : accounts.find(user.isEmpty() ? "0" : user, group);
    }

    /** Checks the files that systemd itself needs for the service. */
    private Optional<String> settingsProblem(Map<String, String> unit) {
        // A service that starts with this one often writes such a file, for example from a store of secrets.
        if (Stream.of("Requires", "Wants", "BindsTo")
                .flatMap(property -> words(unit, property).stream())
                .anyMatch(name -> name.contains(".service"))) {
            return Optional.empty();
        }
        Stream<String> environment =
                lines(unit, "EnvironmentFiles", REQUIRED_FILE).map(file -> file.group(1));
        return firstMissing(environment)
                .map(file -> "there is no environment file " + file)
                .or(() -> firstMissing(UnitConditions.requiredPaths(unit).stream())
                        .map(file -> "it requires " + file + ", which does not exist"));
    }

    private Optional<Path> firstMissing(Stream<String> names) {
        return names.flatMap(name -> checkable(name).stream())
                .filter(file -> !Files.exists(file))
                .findFirst();
    }

    /** systemd prints an optional directory with a leading "!", and the user's home as "~". */
    private Optional<String> directoryProblem(Map<String, String> unit, User user) {
        String name = unit.getOrDefault("WorkingDirectory", "");
        return checkable(name.equals("~") ? user.home() : name).flatMap(directory -> {
            if (!Files.isDirectory(directory)) {
                return Optional.of("its working directory " + directory + " does not exist");
            }
            // A command before the start may run as root, and change the directory's owner.
            return !isSet(unit, "ExecStartPreEx") && ProgramFiles.deniesExecution(directory, user.id())
                    ? Optional.of("the user " + unit.get("User") + " may not enter " + directory)
                    : Optional.empty();
        });
    }

    /** @param mayBeOptional false for a server, whose missing program means an outage even if systemd ignores it */
    private Optional<String> commandProblem(
            Map<String, String> unit, String property, int userId, boolean mayBeOptional) {
        for (Matcher command : lines(unit, property, COMMAND).toList()) {
            List<String> flags = List.of(command.group(2).split(" ", -1));
            if (mayBeOptional && flags.contains("ignore-failure")) {
                continue;
            }
            // PermissionsStartOnly can make the commands before the start run as root, without a flag.
            boolean runsAsUser =
                    property.equals("ExecStartEx") && !flags.contains("privileged") && !flags.contains("no-setuid");
            Optional<String> problem = programProblem(unit, command.group(1), runsAsUser ? userId : 0);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    private Optional<String> programProblem(Map<String, String> unit, String program, int userId) {
        if (!program.startsWith("/")) {
            boolean isFound = isSet(unit, "ExecSearchPath")
                    || SEARCH_PATH.stream()
                            .anyMatch(directory -> path(directory + "/" + program)
                                    .map(Files::isExecutable)
                                    .orElse(true));
            return isFound ? Optional.empty() : Optional.of("there is no program " + program);
        }
        return checkable(program)
                .flatMap(file -> ProgramFiles.fileProblem(file)
                        .or(() -> ProgramFiles.interpreterProblem(file))
                        .or(() -> ProgramFiles.deniesExecution(file, userId)
                                        || ProgramFiles.isUnreadableScript(file, userId)
                                ? Optional.of("the user " + unit.get("User") + " may not execute " + file)
                                : Optional.empty()));
    }

    /** Returns an absolute path, unless the start may create or replace the file. */
    private Optional<Path> checkable(String name) {
        return path(name).filter(Path::isAbsolute).filter(file -> !mayBeProvided(file));
    }

    /** Follows the links one by one, because a link to a shared disk leads nowhere on a node that has not mounted it. */
    private boolean mayBeProvided(Path file) {
        if (followsScript && OF_PACKAGES.stream().noneMatch(file::startsWith)) {
            return true;
        }
        Optional<Path> next = Optional.of(file.normalize());
        for (int links = 0; next.isPresent() && links < MAX_LINKS; links++) {
            if (provided.stream().anyMatch(next.get()::startsWith)) {
                return true;
            }
            next = withFirstLinkResolved(next.get());
        }
        return false;
    }

    private static Optional<Path> withFirstLinkResolved(Path file) {
        Path prefix = Path.of("/");
        for (Path name : file) {
            prefix = prefix.resolve(name);
            if (!Files.isDirectory(prefix, LinkOption.NOFOLLOW_LINKS)) {
                try {
                    Path target = prefix.resolveSibling(Files.readSymbolicLink(prefix));
                    return Optional.of(target.resolve(prefix.relativize(file)).normalize());
                } catch (IOException e) {
                    return Optional.empty(); // it is an ordinary file, or is missing
                }
            }
        }
        return Optional.empty();
    }

    /** Returns nothing for a name that this JVM's encoding cannot represent. */
    private static Optional<Path> path(String name) {
        try {
            return Optional.of(Path.of(name));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static boolean isSet(Map<String, String> unit, String property) {
        return !unit.getOrDefault(property, "").isEmpty();
    }

    private static List<String> words(Map<String, String> unit, String property) {
        return isSet(unit, property) ? List.of(unit.getOrDefault(property, "").split(" ")) : List.of();
    }

    private static Stream<Matcher> lines(Map<String, String> unit, String property, Pattern format) {
        return unit.getOrDefault(property, "").lines().map(format::matcher).filter(Matcher::matches);
    }
}
