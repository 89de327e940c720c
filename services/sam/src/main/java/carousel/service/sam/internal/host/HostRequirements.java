package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.text.Printable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that this host has what an application needs. The methods write nothing, are thread-safe and may block. They
 * return a reason without a final period, or null.
 */
public final class HostRequirements {
    /** The encoding in which this JVM passes arguments and environment. The locale at its start decides it. */
    private static final Charset PROCESS_ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));

    private static final Pattern INTERPRETER = Pattern.compile("#![ \\t]*(/[^ \\t\\n]+)");
    private static final int MAX_FIRST_LINE_BYTES = 256;

    private HostRequirements() {}

    /** Runs all checks without a supervisor. Skips relative paths in the default working directory, which it owns. */
    public static @Nullable String problem(Application application) {
        String unitProblem = unitProblem(application);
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

    static @Nullable String unitProblem(Application application) {
        String problem = application.unit().isEmpty() ? null : Systemd.problem(application.units());
        return problem == null && application.reservesDisks() ? ReservationScript.problem(application) : problem;
    }

    /** Returns why a program that exists is certain to fail. A real start needs no such check, because it shows that. */
    static @Nullable String executionProblem(Application application) {
        for (String program : programs(application, application.command())) {
            Path file = Path.of(program);
            if (!file.isAbsolute()) {
                continue;
            }
            try (InputStream in = Files.newInputStream(file)) {
                Matcher script = INTERPRETER.matcher(new String(in.readNBytes(MAX_FIRST_LINE_BYTES), PROCESS_ENCODING));
                if (script.lookingAt() && !new File(script.group(1)).canExecute()) {
                    return "there is no interpreter " + Printable.of(script.group(1)) + " for " + file;
                }
                // The bits of the group also limit each entry of an ACL.
                boolean isPrivate = Collections.disjoint(
                        Files.getPosixFilePermissions(file),
                        Set.of(PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_EXECUTE));
                if (isPrivate
                        && !application.user().isEmpty()
                        && !List.of(0, Files.getAttribute(file, "unix:uid"))
                                .contains(account(application).userId())) {
                    return "the user " + application.user() + " may not execute " + file;
                }
            } catch (IOException e) {
                // A program may be executable without being readable.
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
        if (program.contains("/")) {
            Path file = base.resolve(program);
            if (!Files.isRegularFile(file)) {
                return "there is no program " + file;
            }
            return Files.isExecutable(file) ? null : "the file " + file + " is not executable";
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
