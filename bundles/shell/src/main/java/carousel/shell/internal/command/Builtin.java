package carousel.shell.internal.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command of the node's own shell. It is not an OSGi service, so it costs nothing at startup and cannot hide a command
 * of Karaf.
 *
 * @param names the name that {@code help} lists, followed by its aliases
 * @param help the text in the format of {@link carousel.text.command.CommandSyntax}
 */
public record Builtin(List<String> names, String help, Action action) {
    /** The code of a command. */
    public interface Action {
        /** Runs the command and returns the value to print, if any. */
        @Nullable
        Object run(Invocation call) throws Exception;
    }

    /** Creates a command whose names are separated by spaces. */
    public Builtin(String names, String help, Action action) {
        this(List.of(names.split(" ")), help, action);
    }
}
