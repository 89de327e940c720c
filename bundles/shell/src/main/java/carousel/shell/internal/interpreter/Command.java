package carousel.shell.internal.interpreter;

import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.jspecify.annotations.Nullable;

/** A command that is built in, or that a bundle has registered. */
public interface Command {
    /** Returns the name that {@code help} lists. */
    String name();

    /** Returns the help text, whose first line is a summary. */
    String help();

    /** Returns the command's own completions for a placeholder of its usage. */
    default List<String> complete(String placeholder) {
        return List.of();
    }

    @Nullable
    Object run(CommandSession session, List<Object> values) throws Exception;
}
