package carousel.shell.internal.command;

import carousel.text.command.ToolOutput;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.jspecify.annotations.Nullable;

/** Prints the values that commands return. */
public final class Results {
    private Results() {}

    /** Prints a value as whole lines. Prints nothing for null or an empty string. */
    public static void print(CommandSession session, @Nullable Object result, ToolOutput output) {
        String text =
                result == null ? "" : session.format(result, Converter.INSPECT).toString();
        if (!text.isEmpty()) {
            output.text(text.endsWith("\n") ? text : text + "\n");
        }
    }
}
