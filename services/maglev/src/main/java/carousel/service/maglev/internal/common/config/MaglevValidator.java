package carousel.service.maglev.internal.common.config;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences;
import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.common.health.Check;
import carousel.text.Printable;
import carousel.text.value.Booleans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the section {@code maglev} for {@code carousel check}. The parser stops at the first mistake. */
public final class MaglevValidator implements SectionValidator {
    private static final Pattern APPLICATION_KEY = Pattern.compile("maglev\\.floating\\.[^.]+\\.application");
    private static final Pattern APPLICATION_NAME = Pattern.compile("sam\\.application\\.[0-9]+\\.name");
    private static final Pattern NOTIFY_KEY =
            Pattern.compile("maglev\\.command\\.([^.]+)\\.notify(?:_(?:master|backup|fault|stop|as))?");
    private static final Pattern COMMAND_KEY = Pattern.compile("maglev\\.command\\.(.+?)(?:\\.quoted)?");

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        List<String> mistakes = new ArrayList<>(validate(configuration.keys()));
        if (!configuration.isWitness()) {
            ConfigurationParser.tryParse(MapKeys.ofFile(configuration.keys()))
                    .flatMap(Capacity.ofNode()::excess)
                    .ifPresent(excess -> mistakes.add("maglev: the section is rejected: " + excess));
        }
        NodeNames names = NodeNames.of(configuration);
        NodeReferences.unknown(MapKeys.PREFIX, configuration.keys(), names)
                .forEach(reference -> mistakes.add("maglev: " + reference.message(names)));
        configuration.keys().forEach((key, value) -> {
            String missing = missingName(key, value, configuration);
            if (missing != null) {
                mistakes.add("maglev: " + key + " refers to " + missing);
            }
        });
        for (FloatingSettings floating : floating(configuration.keys())) {
            String commands = MapKeys.PREFIX + MapKeys.COMMAND_PREFIX + floating.name() + ".notify";
            if (floating.addresses().isEmpty()
                    && configuration.keys().keySet().stream().noneMatch(key -> key.startsWith(commands))) {
                mistakes.add("maglev: maglev.floating." + floating.name()
                        + " has neither an address nor a notify command. Set its key addr, or correct the name");
            }
        }
        return mistakes;
    }

    /**
     * Returns the checks that wait for an address that waits for them, the singletons without quorum, and the floating
     * addresses that belong to a node.
     */
    @Override
    public List<String> errors(ClusterConfiguration configuration) {
        List<String> errors = errors(configuration.keys());
        for (FloatingSettings floating : floating(configuration.keys())) {
            for (FloatingSettings.Address address : floating.addresses()) {
                configuration.nodes().stream()
                        .filter(node -> node.addresses().containsValue(address.address()))
                        .forEach(node -> errors.add("maglev: the address " + AddressText.of(address.address())
                                + " of maglev.floating." + floating.name() + " is a ring address of "
                                + NodeNames.of(configuration).describe(node.nodeId())
                                + ", so it cannot move. Choose an unused address"));
            }
        }
        return errors;
    }

    static List<String> errors(Map<String, String> keys) {
        List<String> errors = new ArrayList<>();
        Map<String, ApplicationCheck> applications = ApplicationCheck.of(keys);
        for (FloatingSettings floating : floating(keys)) {
            ApplicationCheck health = applications.get(floating.application());
            if (!floating.needsQuorum() && isSingleton(floating.application(), keys)) {
                errors.add("maglev: maglev.floating." + floating.name() + ".quorum is no, but the application "
                        + floating.application() + " is a singleton, which runs only with quorum. Remove that key");
            }
            for (FloatingSettings.Address address : floating.addresses()) {
                if (address.isBalanced()) {
                    continue; // A backend on this host has the address even without an owner.
                }
                String cycle = " connects to the floating address " + AddressText.of(address.address())
                        + ", which a node gets only after that check has passed. Check 127.0.0.1 or the node's own"
                        + " address, or make the service a singleton, whose health check may use its floating address";
                floating.checks().stream()
                        .filter(check -> check.isRequired() && !check.isReversed())
                        .map(FloatingSettings.TrackedCheck::probe)
                        .filter(probe -> probe.check().type() != Check.Type.COMMAND
                                && probe.address().equals(address.address()))
                        .forEach(probe -> errors.add("maglev: with maglev.floating." + floating.name()
                                + ".check_addr, the check " + probe.check().name() + cycle));
                if (health != null && !health.isSingleton() && health.urlHosts().contains(address.address())) {
                    errors.add("maglev: the health check of the application " + floating.application() + cycle);
                }
            }
        }
        return errors;
    }

    private static boolean isSingleton(String application, Map<String, String> keys) {
        return keys.entrySet().stream()
                .filter(entry -> APPLICATION_NAME.matcher(entry.getKey()).matches()
                        && entry.getValue().equals(application))
                .map(entry -> keys.getOrDefault(entry.getKey().replaceFirst("name$", "singleton"), ""))
                .anyMatch(value -> Booleans.parse(value).orElse(false));
    }

    /** Returns the floating addresses in the keys of corosync.conf, or none if the section is invalid. */
    public static List<FloatingSettings> floating(Map<String, String> keys) {
        try {
            return ConfigurationParser.parse(MapKeys.ofFile(keys)).floating();
        } catch (InvalidConfigurationException e) {
            return List.of();
        }
    }

    /** Describes the name in a setting that nothing in the file has, or returns null. The parser accepts these. */
    private static @Nullable String missingName(String key, String value, ClusterConfiguration configuration) {
        NavigableMap<String, String> keys = configuration.keys();
        if (APPLICATION_KEY.matcher(key).matches()
                && !value.isEmpty()
                && keys.entrySet().stream()
                        .noneMatch(entry -> entry.getValue().equals(value)
                                && APPLICATION_NAME.matcher(entry.getKey()).matches())) {
            return "the application " + Printable.of(value) + ", which is not in the section sam";
        }
        Matcher notify = NOTIFY_KEY.matcher(key);
        if (notify.matches()) {
            String section = "maglev.floating." + notify.group(1) + ".";
            return keys.keySet().stream().anyMatch(other -> other.startsWith(section))
                    ? null
                    : "the floating address " + notify.group(1) + ", which is not in maglev.floating";
        }
        Matcher command = COMMAND_KEY.matcher(key);
        if (command.matches() && !"command".equals(keys.get("maglev.check." + command.group(1) + ".type"))) {
            return "the check " + command.group(1) + ", but maglev.check has none of that name with the type command";
        }
        return null;
    }

    @Override
    public List<ChangeEffect> effects(ClusterConfiguration running, ClusterConfiguration next) {
        return MaglevEffects.of(running, next);
    }

    /** Validates the keys that begin with {@code maglev.}, and returns the mistakes. */
    public static List<String> validate(Map<String, String> keys) {
        try {
            ConfigurationParser.parse(MapKeys.ofFile(keys));
            return List.of();
        } catch (InvalidConfigurationException e) {
            return List.of("maglev: the section is rejected: " + e.reason());
        }
    }
}
