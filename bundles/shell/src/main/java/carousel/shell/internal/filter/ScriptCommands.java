package carousel.shell.internal.filter;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Results;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;

/** The commands for scripts and for the working directory. */
public final class ScriptCommands {
    private static final String ECHO = """
            Prints its arguments.

            Usage:
              echo [-n] [TEXT...]

            Options:
              -n  Do not end the line.

            Examples:
              quorumtool > /dev/null && echo quorate""";

    private static final String EACH = """
            Runs commands for each element of a list, or each line of a text.

            Usage:
              each LIST CLOSURE

            The variable $it holds the element.

            Examples:
              each [1 2 3] { cfgtool -a $it }""";

    private static final String EVAL = """
            Runs its arguments as a command line.

            Usage:
              eval TEXT...

            Examples:
              eval 'links | grep down'""";

    private static final String CD = """
            Shows or changes the directory for relative file names.

            Usage:
              cd [DIRECTORY]

            Examples:
              cd /var/lib/carousel/deploy""";

    private static final String ADD_COMMAND = """
            Makes the methods of an object available as commands.

            Usage:
              osgi:addcommand SCOPE OBJECT [METHOD [RANKING]]

            Examples:
              addcommand context ${.context} bundles""";

    private static final String REMOVE_COMMAND = """
            Removes a command, or all commands of an object.

            Usage:
              osgi:removecommand SCOPE METHOD [OBJECT]
              osgi:removecommand OBJECT

            Examples:
              removecommand context bundles""";

    private ScriptCommands() {}

    public static List<Builtin> builtins() {
        return List.of(
                new Builtin("echo shell:echo", ECHO, ScriptCommands::echo),
                new Builtin("each shell:each", EACH, ScriptCommands::each),
                new Builtin("eval shell:eval osgi:eval", EVAL, call -> call.delegate("osgi:eval", call.operands())),
                new Builtin("osgi:addcommand", ADD_COMMAND, call -> call.delegate("osgi:addcommand", call.values())),
                new Builtin(
                        "osgi:removecommand",
                        REMOVE_COMMAND,
                        call -> call.delegate("osgi:removecommand", call.values())),
                new Builtin("cd shell:cd felix:cd", CD, ScriptCommands::changeDirectory));
    }

    private static @Nullable Object echo(Invocation call) {
        ToolOutput.ofCommand()
                .text(String.join(" ", call.operands()) + (call.line().has("-n") ? "" : "\n"));
        return null;
    }

    private static @Nullable Object each(Invocation call) throws Exception {
        if (!(call.values().get(1) instanceof Function closure)) {
            throw call.line().usageError("expected commands in braces after the list");
        }
        for (Object element : elements(call.values().get(0))) {
            Results.print(
                    call.session(),
                    closure.execute(call.session(), Collections.singletonList(element)),
                    ToolOutput.ofCommand());
        }
        return null;
    }

    private static Collection<?> elements(@Nullable Object list) {
        if (list instanceof Object[] array) {
            return Arrays.asList(array);
        }
        return list instanceof Collection<?> elements
                ? elements
                : Objects.toString(list, "").lines().toList();
    }

    private static Path changeDirectory(Invocation call) throws CommandFailure {
        Path directory = call.file(call.optionalOperand(0).orElse("")).normalize();
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure("There is no directory " + Printable.of(directory.toString()) + ".");
        }
        call.session().put(Caller.DIRECTORY, directory.toString());
        return directory;
    }
}
