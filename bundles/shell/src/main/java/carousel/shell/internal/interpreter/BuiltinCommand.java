package carousel.shell.internal.interpreter;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.text.command.CommandLine;
import java.util.ArrayList;
import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/** Parses the arguments of a built-in command and runs it. */
record BuiltinCommand(Builtin builtin) implements Command {
    @Override
    public String name() {
        return builtin.names().get(0);
    }

    @Override
    public String help() {
        List<String> aliases = builtin.names().subList(1, builtin.names().size());
        return builtin.help() + (aliases.isEmpty() ? "" : "\n\nAliases: " + String.join(", ", aliases));
    }

    @Override
    public @Nullable Object run(CommandSession session, List<Object> values) throws Exception {
        CommandLine line = CommandLine.parse(builtin.help(), arguments(values));
        return line.isHelp() ? help() : builtin.action().run(new Invocation(session, line, values));
    }

    private String[] arguments(List<Object> values) {
        List<String> arguments = new ArrayList<>();
        for (Object value : values) {
            arguments.add(value instanceof Bundle bundle ? Long.toString(bundle.getBundleId()) : String.valueOf(value));
        }
        // "head -3" is the traditional form of "head -n 3".
        if (!arguments.isEmpty()
                && arguments.get(0).matches("-[0-9]+")
                && builtin.help().contains("--lines COUNT")) {
            arguments.set(0, "--lines=" + arguments.get(0).substring(1));
        }
        // The text of echo may begin with dashes.
        if (name().equals("echo")) {
            arguments.add(
                    (int) arguments.stream()
                            .takeWhile(word -> word.matches("-n|-h|--help"))
                            .count(),
                    "--");
        }
        return arguments.toArray(String[]::new);
    }
}
