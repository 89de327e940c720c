package carousel.shell.internal.interpreter;

import carousel.shell.internal.command.FailureMessages;
import carousel.shell.internal.command.Results;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.gogo.runtime.SyntaxError;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command line one statement at a time. Gogo alone would print only the last result, ignore a failure inside a
 * pipeline, and never run the right side of {@code ||} after an exception.
 */
public final class Interpreter {
    /** The name under which other bundles find the interpreter among Gogo's commands. */
    public static final String EVAL = "shell:eval";

    private final CommandResolver commands;

    public Interpreter(CommandResolver commands) {
        this.commands = commands;
    }

    /**
     * Runs a line and prints the result of each statement. A failure ends the line, unless {@code ||} handles it.
     *
     * @throws CommandFailure with the exit status, and a message that has not been printed
     */
    public void run(CommandSession session, String line, ToolOutput output)
            throws CommandFailure, InterruptedException {
        // Statements and operators alternate.
        List<Parser.Executable> parts = parse(line);
        CommandFailure failure = null;
        for (int i = 0; i < parts.size(); i += 2) {
            String operator = i == 0 ? ";" : parts.get(i - 1).toString();
            if (operator.equals(failure == null ? "||" : "&&")) {
                continue;
            }
            if (failure != null && !operator.equals("||")) {
                break;
            }
            if (failure != null && !failure.message().isEmpty()) {
                output.error(failure.message());
            }
            try {
                Object result = execute(session, parts.subList(i, Math.min(i + 2, parts.size())));
                if (i + 2 >= parts.size() || !isAssignment(parts.get(i))) {
                    Results.print(session, result, output);
                }
                failure = null;
            } catch (CommandFailure e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static List<Parser.Executable> parse(String line) throws CommandFailure {
        try {
            return new Parser(line).program().tokens();
        } catch (SyntaxError e) {
            throw new CommandFailure("Syntax error: " + e.getMessage());
        }
    }

    private static boolean isAssignment(Parser.Executable executable) {
        return executable instanceof Parser.Statement statement
                && statement.tokens().size() > 1
                && statement.tokens().get(1).toString().equals("=");
    }

    /** Runs a statement with the operator after it, which may send it to the background. */
    private @Nullable Object execute(CommandSession session, List<Parser.Executable> statement)
            throws CommandFailure, InterruptedException {
        Pipelines pipelines = new Pipelines();
        try {
            // This runs nothing, but lets the session's listeners start the bundles that the statement names.
            session.execute(new Parser.Program(statement.get(0), List.of()));
            session.currentDir(new Caller(session::get).directory().toAbsolutePath());
            intercept(session, pipelines);
            Object result = session.execute(new Parser.Program(statement.get(0), statement));
            if (pipelines.failure().isPresent()) {
                throw pipelines.failure().get();
            }
            // Gogo has printed the failures that happen outside a command, such as that of a redirection.
            if (session.put("pipe-exception", null) != null) {
                throw new CommandFailure("");
            }
            session.put("_", result);
            return result;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw toFailure(pipelines.failure().orElse(e));
        }
    }

    /** Gogo looks for a variable {@code SCOPE:NAME} or {@code *:NAME} before it looks for a command. */
    private void intercept(CommandSession session, Pipelines pipelines) {
        for (String name : commands.names(session)) {
            Function call = (caller, values) -> pipelines.run(
                    caller, name, () -> commands.require(caller, name).run(caller, values));
            session.put(name.contains(":") ? name : "*:" + name, call);
        }
        if (commands.find(session, "default").isEmpty()) {
            Function unknown = (caller, values) -> pipelines.run(caller, "", () -> {
                throw commands.notFound(values.get(0).toString());
            });
            session.put("*:default", unknown);
        }
    }

    private CommandFailure toFailure(Exception failure) {
        return switch (failure) {
            case CommandFailure own -> own;
            case CommandNotFoundException missing -> commands.notFound(missing.getCommand());
            // The manual offers this to the commands of deployed bundles.
            case IntSupplier status ->
                new CommandFailure(status.getAsInt(), Objects.toString(failure.getMessage(), ""));
            default -> new CommandFailure(FailureMessages.of(failure));
        };
    }
}
