package carousel.service.maglev.internal.config;

import carousel.api.config.AddressText;
import carousel.api.maglev.VirtualAddress;
import carousel.service.maglev.internal.health.Check;
import carousel.service.maglev.internal.health.Probe;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Parses the keys {@code maglev.floating.*}. */
final class FloatingKeys {
    private static final int MAX_PRIORITY = 255;
    private static final Pattern PREFIX_LENGTH = Pattern.compile("[1-9][0-9]{0,2}");
    private static final Pattern APPLICATION = Pattern.compile("[!-~]{0,255}");

    private final KeyReader keys;
    private final Map<String, Check> checks;
    private final List<VirtualAddress> virtualAddresses;
    private final Set<InetAddress> taken = new HashSet<>();

    FloatingKeys(KeyReader keys, Map<String, Check> checks, List<VirtualAddress> virtualAddresses) {
        this.keys = keys;
        this.checks = checks;
        this.virtualAddresses = virtualAddresses;
    }

    List<FloatingSettings> parse() throws InvalidConfigurationException {
        List<FloatingSettings> all = new ArrayList<>();
        for (String name : keys.sections("floating.")) {
            String prefix = "floating." + name + ".";
            all.add(new FloatingSettings(
                    name,
                    addresses(prefix + "addr", name),
                    keys.interfaces(prefix + "interface"),
                    priorities(prefix + "priority."),
                    keys.flag(prefix + "preempt", false),
                    keys.number(prefix + "preempt_delay_ms", 0, 0, ConfigurationParser.MAX_INTERVAL_MILLIS),
                    probes(prefix, name),
                    keys.text(prefix + "application", "", APPLICATION, "the name of a SAM application")));
        }
        return all;
    }

    private List<FloatingSettings.Address> addresses(String key, String name) throws InvalidConfigurationException {
        String ofSameName = virtualAddresses.stream()
                .filter(address -> address.name().equals(name))
                .map(address -> AddressText.of(address.address()))
                .findFirst()
                .orElse("");
        List<FloatingSettings.Address> addresses = new ArrayList<>();
        for (String text : keys.list(key, ofSameName)) {
            addresses.add(address(key, text));
        }
        if (addresses.isEmpty()) {
            throw KeyReader.invalid(key, "", "an IP address");
        }
        return addresses;
    }

    private FloatingSettings.Address address(String key, String text) throws InvalidConfigurationException {
        String[] parts = text.split("/", 2);
        InetAddress address = KeyReader.literal(key, parts[0]);
        int bits = address.getAddress().length * Byte.SIZE;
        String length = parts.length == 1 ? Integer.toString(bits) : parts[1];
        if (!PREFIX_LENGTH.matcher(length).matches() || Integer.parseInt(length) > bits) {
            throw KeyReader.invalid(key, text, "a prefix length from 1 to " + bits);
        }
        if (address.isAnyLocalAddress() || address.isLoopbackAddress() || address.isMulticastAddress()) {
            throw KeyReader.invalid(key, text, "a unicast address that is not a loopback address");
        }
        if (!taken.add(address)) {
            throw KeyReader.invalid(key, text, "an address that occurs only once in maglev.floating");
        }
        boolean isBalanced =
                virtualAddresses.stream().anyMatch(other -> other.address().equals(address));
        return new FloatingSettings.Address(address, Integer.parseInt(length), isBalanced);
    }

    private Map<Integer, Integer> priorities(String prefix) throws InvalidConfigurationException {
        Map<Integer, Integer> priorities = new TreeMap<>();
        for (String node : keys.suffixes(prefix)) {
            if (!KeyReader.isNodeId(node)) {
                throw KeyReader.invalid(prefix + node, node, "a key that ends with the id of a node");
            }
            int priority = keys.number(prefix + node, FloatingSettings.DEFAULT_PRIORITY, 0, MAX_PRIORITY);
            if (priority != FloatingSettings.DEFAULT_PRIORITY) {
                priorities.put((int) Long.parseLong(node), priority);
            }
        }
        return priorities;
    }

    private List<Probe> probes(String prefix, String floating) throws InvalidConfigurationException {
        InetAddress address = keys.address(prefix + "check_addr", "127.0.0.1");
        List<Probe> probes = new ArrayList<>();
        for (String name : keys.list(prefix + "check", "")) {
            Check check = checks.get(name);
            if (check != null) {
                probes.add(ConfiguredProbes.ofFloating(floating, check, address));
            } else if (!name.equals("none")) {
                throw KeyReader.invalid(prefix + "check", name, "none or names of sections in maglev.check");
            }
        }
        return probes;
    }
}
