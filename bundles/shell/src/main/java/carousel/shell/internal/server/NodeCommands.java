package carousel.shell.internal.server;

import carousel.shell.internal.bundle.BundleLifecycle;
import carousel.shell.internal.bundle.BundleQueries;
import carousel.shell.internal.bundle.Bundles;
import carousel.shell.internal.bundle.ComponentCommands;
import carousel.shell.internal.bundle.ConfigAdminCommands;
import carousel.shell.internal.bundle.FelixCommands;
import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Services;
import carousel.shell.internal.filter.Filters;
import carousel.shell.internal.filter.ScriptCommands;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.shell.internal.interpreter.Interpreter;
import carousel.shell.internal.log.LogCommands;
import carousel.shell.internal.log.LogLevels;
import carousel.shell.internal.view.OsgiFramework;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** Creates the table of commands on first use, and offers the interpreter to other bundles as a Gogo command. */
final class NodeCommands implements Supplier<CommandResolver>, Function {
    private final BundleContext context;
    private @Nullable CommandResolver commands;

    NodeCommands(BundleContext context) {
        this.context = context;
    }

    ServiceRegistration<Function> register() {
        String[] scopeAndName = Interpreter.EVAL.split(":", 2);
        return context.registerService(
                Function.class,
                this,
                FrameworkUtil.asDictionary(
                        Map.of("osgi.command.scope", scopeAndName[0], "osgi.command.function", scopeAndName[1])));
    }

    @Override
    public synchronized CommandResolver get() {
        if (commands == null) {
            commands = new CommandResolver(
                    builtins(new Bundles(context), Services.of(context)), new OsgiFramework(context)::bundleNames);
        }
        return commands;
    }

    private static List<Builtin> builtins(Bundles bundles, Services services) {
        return Stream.of(
                        Filters.builtins(),
                        ScriptCommands.builtins(),
                        new LogCommands(services, ZoneId.systemDefault()).builtins(),
                        new LogLevels(services).builtins(),
                        new BundleQueries(bundles, services).builtins(),
                        new BundleLifecycle(bundles, services).builtins(),
                        new FelixCommands(bundles).builtins(),
                        new ComponentCommands(bundles, services).builtins(),
                        ConfigAdminCommands.builtins())
                .flatMap(List::stream)
                .toList();
    }

    /** Runs the arguments as a command line. */
    @Override
    public @Nullable Object execute(CommandSession session, List<Object> arguments)
            throws CommandFailure, InterruptedException {
        String line = arguments.stream().map(String::valueOf).collect(Collectors.joining(" "));
        // The caller runs outside any job, where System.out does not lead to the session.
        ToolOutput output = new ToolOutput(session.getConsole(), session.getConsole());
        new Interpreter(get()).run(session, line, output);
        return null;
    }
}
