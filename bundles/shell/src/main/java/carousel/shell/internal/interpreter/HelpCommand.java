package carousel.shell.internal.interpreter;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The command {@code help}. */
record HelpCommand(CommandResolver commands) {
    private static final String HELP = """
            Lists the commands, or describes one.

            Usage:
              help [COMMAND]

            A scope, such as "bundle", lists the commands in that scope.

            Options:
              --json  Print JSON.

            Examples:
              help bundle:diag
              help | grep -i quorum""";

    private record CommandJson(
            String name, String summary, @Nullable String help) {}

    Builtin builtin() {
        return new Builtin("help shell:help felix:help", HELP, this::run);
    }

    private String run(Invocation call) throws CommandFailure {
        String name = call.optionalOperand(0).orElse("");
        Optional<Command> named = commands.find(call.session(), name);
        if (named.isPresent()) {
            return call.line().isJson()
                    ? Json.text(json(named.get(), named.get().help()))
                    : named.get().help();
        }
        List<Command> listed = commands.all(call.session()).values().stream()
                .filter(command -> name.isEmpty() || group(command).equals(name))
                .sorted(Comparator.comparing(
                                (Command command) -> !group(command).equals("carousel"))
                        .thenComparing(HelpCommand::group))
                .toList();
        if (listed.isEmpty()) {
            throw commands.notFound(name);
        }
        return call.line().isJson()
                ? Json.text(Map.of(
                        "commands",
                        listed.stream().map(command -> json(command, null)).toList()))
                : text(listed);
    }

    private static String group(Command command) {
        int colon = command.name().indexOf(':');
        if (colon >= 0) {
            return command.name().substring(0, colon);
        }
        return command instanceof BuiltinCommand ? "shell" : "carousel";
    }

    private static String text(List<Command> listed) {
        StringBuilder text = new StringBuilder();
        String group = group(listed.get(0));
        for (Command command : listed) {
            text.append(group(command).equals(group) ? "" : "\n");
            text.append("%-20s  %s\n".formatted(command.name(), summary(command)));
            group = group(command);
        }
        return text + "\n\"COMMAND --help\" describes a command.";
    }

    private static CommandJson json(Command command, @Nullable String help) {
        return new CommandJson(command.name(), summary(command), help);
    }

    private static String summary(Command command) {
        return Printable.of(command.help().lines().findFirst().orElse(""));
    }
}
