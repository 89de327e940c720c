package carousel.text.command;

import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The caller's working directory, which the shell client passes in a session variable. */
public final class CallerDirectory {
    public static final String VARIABLE = "tool_directory";

    private CallerDirectory() {}

    /**
     * Returns the base for relative file names: the caller's directory if known, otherwise the node's.
     *
     * @param variables the session's variables, usually {@code session::get}
     */
    public static Path of(Function<String, @Nullable Object> variables) {
        Object directory = variables.apply(VARIABLE);
        return Path.of(directory == null ? "" : directory.toString());
    }
}
