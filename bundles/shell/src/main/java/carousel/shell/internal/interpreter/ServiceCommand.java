package carousel.shell.internal.interpreter;

import carousel.text.command.CommandFailure;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProxy;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A command that a bundle has registered. If it has no help text in the shell's format, its methods provide one. */
record ServiceCommand(String scopedName, Function function) implements Command {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    @Override
    public String name() {
        return CommandResolver.withoutOwnScope(scopedName);
    }

    @Override
    public @Nullable Object run(CommandSession session, List<Object> values) throws Exception {
        if (values.size() == 1 && isHelpRequest(String.valueOf(values.get(0)))) {
            return help();
        }
        try {
            return function.execute(session, values);
        } catch (IllegalArgumentException e) {
            if (String.valueOf(e.getMessage()).startsWith("Cannot coerce " + functionName() + "(")) {
                throw new CommandFailure(name() + ": wrong number or type of arguments; see " + name() + " --help");
            }
            throw e;
        }
    }

    /** Leaves the option to a command that handles it itself. */
    private boolean isHelpRequest(String argument) {
        if (!argument.equals("--help") && !argument.equals("-h")) {
            return false;
        }
        List<Method> methods = methods();
        return !methods.isEmpty() && methods.stream().noneMatch(method -> MethodHelp.handles(method, argument));
    }

    @Override
    public String help() {
        return MethodHelp.of(name(), methods());
    }

    private String functionName() {
        return scopedName.substring(scopedName.indexOf(':') + 1);
    }

    private List<Method> methods() {
        // Gogo calls a method whose name is a Java keyword with a leading underscore.
        return queryTarget(target -> Stream.of(target.getClass().getMethods())
                .filter(method -> method.getName().replaceFirst("^_", "").equalsIgnoreCase(functionName()))
                .sorted(Comparator.comparingInt(Method::getParameterCount).thenComparing(Method::toString))
                .toList());
    }

    @Override
    public List<String> complete(String placeholder) {
        return queryTarget(target -> {
            try {
                Method method = target.getClass().getMethod("complete", String.class);
                // Tab must not run an unrelated method of that name.
                return method.getReturnType() == List.class
                                && method.invoke(target, placeholder) instanceof List<?> names
                        ? names.stream().map(String::valueOf).toList()
                        : List.of();
            } catch (ReflectiveOperationException e) {
                LOG.trace("The command {} does not complete {}: {}", scopedName, placeholder, e.toString());
                return List.of();
            }
        });
    }

    private <T> List<T> queryTarget(java.util.function.Function<Object, List<T>> query) {
        if (!(function instanceof CommandProxy proxy)) {
            return List.of();
        }
        try {
            Object target = proxy.getTarget();
            return target == null ? List.of() : query.apply(target);
        } catch (LinkageError e) {
            LOG.warn("Cannot inspect the command {}: {}", scopedName, e.toString());
            return List.of();
        } finally {
            proxy.ungetTarget();
        }
    }
}
