package carousel.shell.internal.bundle;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Services;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Adds help, checks and JSON to the commands of Felix for Declarative Services. */
public record ComponentCommands(Bundles bundles, Services services) {
    private static final String LIST = """
            Lists the components of all bundles, or of one.

            Usage:
              scr:list [BUNDLE]

            Options:
              --json  Print JSON.

            Examples:
              scr:list carousel.engine""";

    private static final String INFO = """
            Shows the state, properties and references of a component.

            Usage:
              scr:info COMPONENT

            COMPONENT is a name or an id.

            Options:
              --json  Print JSON.

            Examples:
              scr:info carousel.engine.internal.NodeComponent""";

    private static final String CONFIG = """
            Shows the settings of the component runtime.

            Usage:
              scr:config

            Options:
              --json  Print JSON.

            Examples:
              scr:config""";

    private static final String ENABLE = """
            Enables a component.

            Usage:
              scr:enable COMPONENT

            COMPONENT is a name or a regular expression. Prints whether anything changed.

            Examples:
              scr:enable com.example.Orders""";

    private static final String DISABLE = """
            Disables a component.

            Usage:
              scr:disable COMPONENT

            COMPONENT is a name or a regular expression. Prints whether anything changed.

            Examples:
              scr:disable com.example.Orders""";

    public List<Builtin> builtins() {
        return List.of(
                new Builtin("scr:list", LIST, this::list),
                new Builtin("scr:info", INFO, this::info),
                new Builtin("scr:config", CONFIG, ComponentCommands::settings),
                new Builtin("scr:enable", ENABLE, call -> change(call, "scr:enable")),
                new Builtin("scr:disable", DISABLE, call -> change(call, "scr:disable")));
    }

    /** Returns the names of the components of all active bundles. */
    public List<String> names() {
        return services.find(ServiceComponentRuntime.class).stream()
                .flatMap(runtime -> runtime.getComponentDescriptionDTOs().stream())
                .map(component -> component.name)
                .toList();
    }

    private Object list(Invocation call) throws Exception {
        List<Long> bundle = call.operands().isEmpty()
                ? List.of()
                : List.of(bundles.require(call.operand(0)).getBundleId());
        return query(call, "scr:list", bundle, "components");
    }

    private Object info(Invocation call) throws Exception {
        String name = call.operand(0);
        Object component = name.matches("[0-9]{1,18}") ? (Object) Long.valueOf(name) : name;
        return query(call, "scr:info", List.of(component), "component");
    }

    private static String settings(Invocation call) throws Exception {
        String text = String.valueOf(call.delegate("scr:config", List.of()));
        Map<String, String> settings = new LinkedHashMap<>();
        text.lines()
                .map(line -> line.split(": +", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0].toLowerCase(Locale.ROOT).replace(' ', '_'), parts[1].strip()));
        return call.line().isJson() ? Json.text(settings) : text;
    }

    private static Object query(Invocation call, String command, List<?> arguments, String member) throws Exception {
        Object result = call.delegate(command, arguments);
        if (result == null) {
            throw noComponent(call);
        }
        return call.line().isJson() ? Json.text(Map.of(member, JsonValues.of(result))) : result;
    }

    private String change(Invocation call, String command) throws Exception {
        String pattern = call.operand(0);
        if (!names().contains(pattern) && names().stream().noneMatch(name -> name.matches(pattern))) {
            throw noComponent(call);
        }
        return String.valueOf(call.delegate(command, call.operands()));
    }

    private static CommandFailure noComponent(Invocation call) {
        return new CommandFailure("There is no component \"" + Printable.of(String.join(" ", call.operands()))
                + "\". Run \"scr:list\" for the names.");
    }
}
