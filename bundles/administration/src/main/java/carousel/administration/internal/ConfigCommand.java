package carousel.administration.internal;

import carousel.administration.internal.Entry.Setting;
import carousel.api.node.Node;
import carousel.text.Json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:config}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = ConfigCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=config"})
public final class ConfigCommand {
    private static final String USAGE = """
            config [--group GROUP] [--json] [-h] [list [PID]]
            config [--group GROUP] [--json] set PID KEY=VALUE...
            config [--group GROUP] [--json] unset PID [KEY...]

            Lists and changes the Config Admin configurations that all nodes share. unset without KEY removes all keys.
            options:
              PID            the configuration's id, or FACTORY~NAME for a factory configuration
              --group GROUP  only for nodes that list GROUP in etc/carousel.administration.cfg; default all
              --json         print one JSON object instead of lines
              -h             display this help

            Examples:
              config set com.example.orders limit=100 'greeting=good day'
              config --group web set com.example.orders limit=500
              config unset com.example.orders greeting""";

    private static final String GROUP = "--group";

    /** Keys that Config Admin, hot deployment and this bundle set themselves. */
    private static final Set<String> RESERVED = Set.of(
            "service.pid",
            "service.factorypid",
            "service.bundlelocation",
            "felix.fileinstall.filename",
            SharedConfigurations.MARK);

    private final Administration administration;
    private final Node node;

    @Activate
    public ConfigCommand(@Reference Administration administration, @Reference Node node) {
        this.administration = administration;
        this.node = node;
    }

    @Descriptor(USAGE)
    public void config(@Descriptor("options") String[] commandLine)
            throws AdministrationException, InterruptedException {
        CommandArguments arguments = CommandArguments.parse("config", commandLine, GROUP);
        if (arguments.help()) {
            Report.print(System.out, USAGE);
            return;
        }
        Initiator initiator = administration.initiator();
        String group = Settings.group(arguments.values().getOrDefault(GROUP, Settings.ALL));
        List<String> operands = arguments.operands();
        String action = operands.isEmpty() ? "list" : operands.get(0);
        if (action.equals("list") && operands.size() <= 2) {
            list(
                    Report.of(node, arguments.json()),
                    initiator.catalogue().settings().stream()
                            .filter(setting -> !arguments.values().containsKey(GROUP)
                                    || setting.group().equals(group))
                            .filter(setting ->
                                    operands.size() < 2 || setting.pid().equals(operands.get(1)))
                            .toList());
        } else if ((action.equals("set") && operands.size() > 2) || (action.equals("unset") && operands.size() > 1)) {
            String pid = pid(operands.get(1));
            List<String> rest = operands.subList(2, operands.size());
            Outcome outcome = action.equals("set")
                    ? initiator.set(group, pid, properties(arguments, rest))
                    : initiator.unset(group, pid, rest);
            Report.of(node, arguments.json())
                    .outcome(
                            pid + " of the group " + group,
                            "changed",
                            new JsonObject().with("group", group).with("pid", pid),
                            outcome);
        } else {
            throw arguments.usageError("list [PID], set PID KEY=VALUE... or unset PID [KEY...]");
        }
    }

    private static String pid(String text) throws AdministrationException {
        if (text.split("~", -1)[0].equals(Settings.PID)) {
            throw new AdministrationException(Settings.PID + " is local to each node and cannot be shared.");
        }
        if (text.startsWith("~") || text.endsWith("~")) {
            throw new AdministrationException(
                    "\"" + Report.printable(text) + "\" is not a valid PID, expected FACTORY~NAME");
        }
        return Settings.name("PID", text);
    }

    private static Map<String, String> properties(CommandArguments arguments, List<String> pairs)
            throws AdministrationException {
        Map<String, String> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String pair : pairs) {
            String[] keyAndValue = pair.split("=", 2);
            if (keyAndValue.length != 2) {
                throw arguments.usageError("KEY=VALUE, not \"" + Report.printable(pair) + "\"");
            }
            String key = Settings.name("key", keyAndValue[0]);
            if (RESERVED.contains(key.toLowerCase(Locale.ROOT))) {
                throw new AdministrationException("The key " + key + " is reserved and cannot be set.");
            }
            properties.put(key, keyAndValue[1]);
        }
        return properties;
    }

    private static void list(Report report, List<Setting> settings) {
        List<JsonObject> objects = new ArrayList<>();
        for (Setting setting : settings) {
            String value = Objects.requireNonNull(setting.value());
            report.line(setting.group() + " " + setting.pid() + " " + setting.key() + "=" + value);
            objects.add(new JsonObject()
                    .with("group", setting.group())
                    .with("pid", setting.pid())
                    .with("key", setting.key())
                    .with("value", value));
        }
        if (settings.isEmpty()) {
            report.line("There are no shared settings.");
        }
        report.object(new JsonObject().with("settings", objects));
    }
}
