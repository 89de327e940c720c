package carousel.service.sam.internal.application.requirement;

import carousel.text.Printable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the reasons why a program is certain to fail. The methods are thread-safe and may block. */
public final class ProgramFiles {
    /** The encoding in which this JVM passes file names, arguments and environment. The locale at its start decides it. */
    public static final Charset PROCESS_ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));

    private static final Pattern INTERPRETER = Pattern.compile("#![ \\t]*(/[^ \\t\\n]+)");
    private static final int MAX_FIRST_LINE_BYTES = 256;

    // The bits of the group also limit each entry of an ACL.
    private static final Set<PosixFilePermission> SHARED_EXECUTE =
            Set.of(PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_EXECUTE);
    private static final Set<PosixFilePermission> SHARED_READ =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

    private ProgramFiles() {}

    /** Returns why a file is not a program. */
    public static Optional<String> fileProblem(Path file) {
        if (!Files.isRegularFile(file)) {
            return Optional.of("there is no program " + file);
        }
        return Files.isExecutable(file) ? Optional.empty() : Optional.of("the file " + file + " is not executable");
    }

    /** Returns the problem of a script whose interpreter is missing. */
    public static Optional<String> interpreterProblem(Path file) {
        return interpreter(file)
                .filter(interpreter -> !new File(interpreter).canExecute())
                .map(interpreter -> "there is no interpreter " + Printable.of(interpreter) + " for " + file);
    }

    /** Returns whether the user is certain to lack the right to execute a program, or to enter a directory. */
    public static boolean deniesExecution(Path file, int userId) {
        return denies(file, userId, SHARED_EXECUTE);
    }

    /** Returns whether a file is a script that its interpreter is certain not to be able to read as this user. */
    public static boolean isUnreadableScript(Path file, int userId) {
        return denies(file, userId, SHARED_READ) && interpreter(file).isPresent();
    }

    private static Optional<String> interpreter(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            Matcher script = INTERPRETER.matcher(new String(in.readNBytes(MAX_FIRST_LINE_BYTES), PROCESS_ENCODING));
            return script.lookingAt() ? Optional.of(script.group(1)) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // a program may be executable without being readable
        }
    }

    private static boolean denies(Path file, int userId, Set<PosixFilePermission> shared) {
        try {
            return userId != 0
                    && Collections.disjoint(Files.getPosixFilePermissions(file), shared)
                    && !Files.getAttribute(file, "unix:uid").equals(userId);
        } catch (IOException e) {
            return false;
        }
    }
}
