package carousel.service.sam.internal.host;

import static carousel.service.sam.internal.application.requirement.ProgramFiles.PROCESS_ENCODING;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.service.sam.internal.application.requirement.ProgramFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that this host has what an application needs. The methods write nothing, are thread-safe and may block. They
 * return a reason without a final period, or null.
 */
public final class HostRequirements {
    private HostRequirements() {}

    /** Runs all checks without a supervisor. Skips relative paths in the default working directory, which it owns. */
    public static @Nullable String problem(Application application) {
        String unitProblem = unitProblem(application, false);
        if (unitProblem != null) {
            return unitProblem;
        }
        try {
            if (!application.user().isEmpty()) {
                account(application);
            }
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        Path given = application.workingDirectory();
        if (given == null && application.user().isEmpty() && hasRelativeProgram(application)) {
            return null;
        }
        return commandProblem(application, application.command(), given == null ? Path.of("/") : given);
    }

    /** @param isSpare whether to look also for the faults that only a start would show otherwise */
    static @Nullable String unitProblem(Application application, boolean isSpare) {
        String problem = application.unit().isEmpty() ? null : Systemd.problem(application.units(), isSpare);
        return problem == null && application.reservesDisks() ? ReservationScript.problem(application) : problem;
    }

    /** Returns why a program that exists is certain to fail. A real start needs no such check, because it shows that. */
    static @Nullable String executionProblem(Application application, int userId) {
        for (String program : programs(application, application.command())) {
            Path file = Path.of(program);
            if (!file.isAbsolute()) {
                continue;
            }
            Optional<String> problem = ProgramFiles.interpreterProblem(file);
            if (problem.isPresent()) {
                return problem.get();
            }
            // setpriv still has root's capabilities when it executes a program. With variables, env does that instead.
            boolean needsPermission = !application.environment().isEmpty();
            if (ProgramFiles.isUnreadableScript(file, userId)
                    || (needsPermission && ProgramFiles.deniesExecution(file, userId))) {
                return "the user " + application.user() + " may not execute " + file;
            }
        }
        return null;
    }

    private static boolean hasRelativeProgram(Application application) {
        return programs(application, application.command()).stream().anyMatch(program -> program.indexOf('/') > 0);
    }

    private static List<String> programs(Application application, List<String> arguments) {
        List<String> programs = new ArrayList<>(arguments.stream().limit(1).toList());
        if (application.health() instanceof Health.Command command) {
            programs.add(command.commandLine().get(0));
        }
        return programs;
    }

    /** Looks up the account of an application that has a user. */
    static Account account(Application application) throws IOException {
        Account account = Account.find(application.user(), application.group());
        if (!Account.isNodeRoot() && !account.isOfNode()) {
            throw new IOException("it must run as another user or group, which requires a node that runs as root");
        }
        return account;
    }

    /** Checks the programs and the working directory. {@code base} is the directory in which they run. */
    static @Nullable String commandProblem(Application application, List<String> arguments, Path base) {
        if (!isEncodable(application, PROCESS_ENCODING)) {
            return "its settings contain characters that the node's encoding " + PROCESS_ENCODING + " cannot"
                    + " represent; start the node with LC_ALL=C.UTF-8";
        }
        Path workingDirectory = application.workingDirectory();
        if (workingDirectory != null && !Files.isDirectory(workingDirectory)) {
            return "its working directory " + workingDirectory
                    + (Files.exists(workingDirectory) ? " is a file" : " does not exist");
        }
        if (workingDirectory != null && !Files.isExecutable(workingDirectory)) {
            return "its working directory " + workingDirectory + " is not accessible";
        }
        for (String program : programs(application, arguments)) {
            String problem = programProblem(application, base, program);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /**
     * Returns whether the application's command and environment can be represented in the encoding. If not, Java would
     * silently replace characters with "?".
     */
    public static boolean isEncodable(Application application, Charset encoding) {
        List<String> strings = new ArrayList<>(application.command());
        strings.addAll(application.environment().keySet());
        strings.addAll(application.environment().values());
        if (application.health() instanceof Health.Command command) {
            strings.addAll(command.commandLine());
        }
        return strings.stream().allMatch(encoding.newEncoder()::canEncode);
    }

    static @Nullable String programProblem(Application application, Path base, String program) {
        if (program.matches("(?s)\\w+=.*")) {
            // The value may be a password.
            return "a command begins with the variable " + program.substring(0, program.indexOf('='))
                    + " instead of a program; move it to the section environment";
        }
        if (program.contains("/")) {
            return ProgramFiles.fileProblem(base.resolve(program)).orElse(null);
        }
        String path = application
                .environment()
                .getOrDefault(
                        "PATH", application.user().isEmpty() ? System.getenv().getOrDefault("PATH", "") : Account.PATH);
        for (String pathEntry : path.split(File.pathSeparator, -1)) {
            Path file = base.resolve(pathEntry).resolve(program);
            if (Files.isRegularFile(file) && Files.isExecutable(file)) {
                return null;
            }
        }
        return "there is no program " + program + " in "
                + (application.environment().containsKey("PATH") ? "the PATH of its environment" : path);
    }
}
