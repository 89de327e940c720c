package carousel.shell.internal.command;

import java.nio.file.Path;
import org.apache.felix.service.command.CommandSession;

/**
 * The caller's working directory, which the shell client passes in a session variable when it runs as a standalone
 * tool.
 */
public final class CallerDirectory {
    private static final String VARIABLE = "tool_directory";

    private CallerDirectory() {}

    /** Returns the base for relative file names: the caller's directory if known, otherwise the node's. */
    public static Path of(CommandSession session) {
        Object directory = session.get(VARIABLE);
        return Path.of(directory == null ? "" : directory.toString());
    }
}
