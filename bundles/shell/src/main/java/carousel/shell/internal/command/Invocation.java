package carousel.shell.internal.command;

import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.felix.service.command.CommandSession;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link Builtin}.
 *
 * @param values the arguments as Gogo evaluated them, which may be lists or closures
 */
public record Invocation(CommandSession session, CommandLine line, List<Object> values) {
    public List<String> operands() {
        return line.operands();
    }

    public String operand(int index) {
        return operands().get(index);
    }

    public Optional<String> optionalOperand(int index) {
        return operands().stream().skip(index).findFirst();
    }

    /** Resolves a file name against the caller's directory. */
    public Path file(String name) {
        return new Caller(session::get).directory().toAbsolutePath().resolve(name);
    }

    /** Runs the command of a Felix bundle that this built-in command stands in front of. */
    public @Nullable Object delegate(String name, List<?> arguments) throws Exception {
        return RegisteredCommands.find(session, name)
                .orElseThrow(() -> new CommandFailure("The Felix bundle that provides " + name + " is not running."))
                .execute(session, new ArrayList<>(arguments));
    }
}
