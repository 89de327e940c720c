package carousel.shell.internal.command;

import java.nio.file.Path;
import org.apache.felix.service.command.CommandSession;

/**
 * The caller's working directory, which the shell client passes in a session variable when it runs as a standalone
 * tool.
 */
public final class CallerFolder {
    private static final String VARIABLE = "tool_directory";

    private CallerFolder() {}

    /** Returns the base for relative file names: the caller's directory if known, otherwise the node's. */
    public static Path of(CommandSession session) {
        Object folder = session.get(VARIABLE);
        return Path.of(folder == null ? "" : folder.toString());
    }
}
