package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Setting;
import carousel.api.node.Node;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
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
            Lists and changes the Config Admin settings that all nodes share.

            Usage:
              config [list [PID]]          List the settings.
              config set PID KEY=VALUE...  Set keys.
              config unset PID [KEY...]    Remove these keys, or all keys.

            PID is the configuration's id, or FACTORY~NAME for a factory configuration.
            If a node is down or does not take part, the others keep a change, and the command exits with 1.

            Options:
              --group NAME  Select the nodes that list this group in carousel.administration.cfg (default: all).
              --json        Print JSON.

            Examples:
              config set com.example.orders limit=100 'greeting=good day'
              config --group web set com.example.orders limit=500
              config unset com.example.orders greeting""";

    private static final String GROUP = "--group";

    private record ChangeJson(String group, String pid) {}

    private record SettingJson(String group, String pid, String key, String value) {}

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
            throws CommandFailure, AdministrationException, InterruptedException {
        CommandLine arguments = CommandLine.parse(USAGE, commandLine);
        if (arguments.isHelp()) {
            ReplyPrinter.print(System.out, USAGE);
            return;
        }
        Initiator initiator = administration.initiator();
        String group = Settings.group(arguments.value(GROUP).orElse(Settings.ALL));
        List<String> operands = arguments.operands();
        String action = arguments.subcommand();
        if (action.equals("list")) {
            list(
                    ReplyPrinter.of(node, arguments.isJson()),
                    initiator.catalogue().settings().stream()
                            .filter(setting ->
                                    !arguments.has(GROUP) || setting.group().equals(group))
                            .filter(setting ->
                                    operands.isEmpty() || setting.pid().equals(operands.get(0)))
                            .toList());
        } else {
            String pid = pid(operands.get(0));
            List<String> rest = operands.subList(1, operands.size());
            ChangeOutcome outcome = action.equals("set")
                    ? initiator.set(group, pid, properties(arguments, rest))
                    : initiator.unset(group, pid, rest);
            ReplyPrinter.of(node, arguments.isJson())
                    .outcome(pid + " of the group " + group, "changed", new ChangeJson(group, pid), outcome);
        }
    }

    private static String pid(String text) throws AdministrationException {
        if (text.split("~", -1)[0].equals(Settings.PID)) {
            throw new AdministrationException(Settings.PID + " is local to each node and cannot be shared.");
        }
        if (text.startsWith("~") || text.endsWith("~")) {
            throw new AdministrationException(
                    "\"" + ReplyPrinter.printable(text) + "\" is not a valid PID, expected FACTORY~NAME");
        }
        return Settings.name("PID", text);
    }

    private static Map<String, String> properties(CommandLine arguments, List<String> pairs)
            throws CommandFailure, AdministrationException {
        Map<String, String> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String pair : pairs) {
            String[] keyAndValue = pair.split("=", 2);
            if (keyAndValue.length != 2) {
                throw arguments.usageError("expected KEY=VALUE, not \"" + ReplyPrinter.printable(pair) + "\"");
            }
            String key = Settings.name("key", keyAndValue[0]);
            if (RESERVED.contains(key.toLowerCase(Locale.ROOT))) {
                throw new AdministrationException("The key " + key + " is reserved and cannot be set.");
            }
            properties.put(key, keyAndValue[1]);
        }
        return properties;
    }

    private static void list(ReplyPrinter report, List<Setting> settings) {
        List<SettingJson> objects = new ArrayList<>();
        for (Setting setting : settings) {
            String value = Objects.requireNonNull(setting.value());
            report.line(setting.group() + " " + setting.pid() + " " + setting.key() + "=" + value);
            objects.add(new SettingJson(setting.group(), setting.pid(), setting.key(), value));
        }
        if (settings.isEmpty()) {
            report.line("There are no shared settings.");
        }
        report.object(Map.of("settings", objects));
    }
}
