package carousel.shell.internal.interpreter;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.RegisteredCommands;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ExitStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandSession;

/** Finds commands by name, among the built-in ones and those of the running bundles. Thread-safe. */
public final class CommandResolver {
    private static final String OWN_SCOPE = "carousel:";

    /** Built-in commands replace those of Felix, but give way to the commands of all other bundles. */
    private static final Set<String> FELIX_SCOPES = Set.of("felix", "scr", "cm", "osgi");

    private final Map<String, Command> builtins = new TreeMap<>();
    private final Supplier<List<String>> installedBundles;

    /** Creates the table, and adds the command {@code help}. */
    public CommandResolver(List<Builtin> commands, Supplier<List<String>> installedBundles) {
        this.installedBundles = installedBundles;
        commands.forEach(this::add);
        add(new HelpCommand(this).builtin());
    }

    private void add(Builtin builtin) {
        builtin.names().forEach(name -> builtins.put(name.toLowerCase(Locale.ROOT), new BuiltinCommand(builtin)));
    }

    static String withoutOwnScope(String name) {
        return name.startsWith(OWN_SCOPE) ? name.substring(OWN_SCOPE.length()) : name;
    }

    /** Returns every name that runs a command, with and without its scope. */
    public SortedSet<String> names(CommandSession session) {
        SortedSet<String> names = new TreeSet<>(builtins.keySet());
        builtins.values().forEach(command -> names.add(command.name()));
        for (String name : RegisteredCommands.names(session)) {
            names.add(name);
            names.add(name.substring(name.indexOf(':') + 1));
        }
        return names;
    }

    /** Returns each command once, by its name. */
    SortedMap<String, Command> all(CommandSession session) {
        SortedMap<String, Command> all = new TreeMap<>();
        builtins.values().forEach(command -> all.put(command.name(), command));
        for (String name : RegisteredCommands.names(session)) {
            scoped(session, name).ifPresent(command -> all.put(command.name(), command));
        }
        return all;
    }

    /** Finds a command. A name without a scope is first looked up in the scopes of the variable {@code SCOPE}. */
    public Optional<Command> find(CommandSession session, String typed) {
        String name = typed.toLowerCase(Locale.ROOT);
        if (name.contains(":")) {
            return scoped(session, name);
        }
        List<String> candidates = new ArrayList<>();
        for (String scope : (Objects.toString(session.get("SCOPE"), "*") + ":carousel:felix").split(":", -1)) {
            if (!scope.equals("*")) {
                candidates.add(scope + ":" + name);
            }
        }
        List<String> registered = RegisteredCommands.names(session).stream()
                .filter(other -> other.endsWith(":" + name))
                .toList();
        registered.stream().filter(other -> !isOfFelix(other)).forEach(candidates::add);
        return first(session, candidates)
                .or(() -> Optional.ofNullable(builtins.get(name)))
                // Without its bundle, "config" must not run scr:config.
                .or(() -> OptionalCommands.contains(name) ? Optional.empty() : first(session, registered));
    }

    private Optional<Command> first(CommandSession session, List<String> names) {
        return names.stream().flatMap(name -> scoped(session, name).stream()).findFirst();
    }

    private Optional<Command> scoped(CommandSession session, String name) {
        Optional<Command> builtin = Optional.ofNullable(builtins.get(name));
        if (builtin.isPresent() && (isOfFelix(name) || name.equals(Interpreter.EVAL))) {
            return builtin;
        }
        return RegisteredCommands.find(session, name)
                .<Command>map(function -> new ServiceCommand(name, function))
                .or(() -> builtin);
    }

    private static boolean isOfFelix(String name) {
        return FELIX_SCOPES.contains(name.substring(0, name.indexOf(':')));
    }

    Command require(CommandSession session, String name) throws CommandFailure {
        return find(session, name).orElseThrow(() -> notFound(name));
    }

    CommandFailure notFound(String name) {
        Optional<String> advice = OptionalCommands.advice(withoutOwnScope(name), installedBundles.get());
        return new CommandFailure(
                ExitStatus.NOT_FOUND,
                "Command not found: " + Printable.of(name)
                        + advice.map(text -> "\n" + text).orElse(""));
    }
}
