package carousel.shell.internal.bundle;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.felix.gogo.runtime.Reflective;
import org.jspecify.annotations.Nullable;

/** Adds help and JSON to the methods of Config Admin that Felix offers as commands. They return objects for scripts. */
public final class ConfigAdminCommands {
    private static final String LIST = """
            Lists this node's Config Admin configurations.

            Usage:
              cm:listConfigurations [FILTER]

            Options:
              --json  Print JSON.

            Examples:
              cm:listConfigurations --json '(service.pid=carousel.*)'""";

    private static final String GET = """
            Returns a configuration, and creates it if it is missing.

            Usage:
              cm:getConfiguration PID [LOCATION]

            Options:
              --json  Print JSON.

            Examples:
              (cm:getConfiguration carousel.metrics '?') properties""";

    private static final String GET_FACTORY = """
            Returns a factory configuration, and creates it if it is missing.

            Usage:
              cm:getFactoryConfiguration FACTORY NAME [LOCATION]

            Options:
              --json  Print JSON.

            Examples:
              cm:getFactoryConfiguration com.example.pool web '?'""";

    private static final String CREATE_FACTORY = """
            Creates a factory configuration with a generated name.

            Usage:
              cm:createFactoryConfiguration FACTORY [LOCATION]

            Options:
              --json  Print JSON.

            Examples:
              cm:createFactoryConfiguration com.example.pool '?'""";

    private record ConfigurationJson(String pid, Object properties) {}

    private ConfigAdminCommands() {}

    public static List<Builtin> builtins() {
        return List.of(
                new Builtin("cm:listConfigurations", LIST, ConfigAdminCommands::list),
                single("cm:getConfiguration", GET),
                single("cm:getFactoryConfiguration", GET_FACTORY),
                single("cm:createFactoryConfiguration", CREATE_FACTORY));
    }

    private static Builtin single(String name, String help) {
        return new Builtin(name, help, call -> {
            // In Gogo, the word null stands for no location.
            List<?> arguments = call.operands().stream()
                    .map(word -> word.equals("null") ? null : word)
                    .toList();
            Object configuration = Objects.requireNonNull(call.delegate(name, arguments));
            return call.line().isJson() ? Json.text(json(call, configuration)) : configuration;
        });
    }

    private static @Nullable Object list(Invocation call) throws Exception {
        String filter =
                call.optionalOperand(0).filter(word -> !word.equals("null")).orElse("(service.pid=*)");
        Object result = call.delegate("cm:listConfigurations", List.of(filter));
        if (!call.line().isJson()) {
            return result;
        }
        List<ConfigurationJson> objects = new ArrayList<>();
        if (result instanceof Object[] configurations) {
            for (Object configuration : configurations) {
                objects.add(json(call, configuration));
            }
        }
        return Json.text(Map.of("configurations", objects));
    }

    /** Uses reflection, so that this bundle does not depend on Config Admin. */
    private static ConfigurationJson json(Invocation call, Object configuration) throws Exception {
        Object properties = Reflective.invoke(call.session(), configuration, "getProperties", List.of());
        Object pid = Reflective.invoke(call.session(), configuration, "getPid", List.of());
        return new ConfigurationJson(pid.toString(), JsonValues.of(properties == null ? Map.of() : properties));
    }
}
