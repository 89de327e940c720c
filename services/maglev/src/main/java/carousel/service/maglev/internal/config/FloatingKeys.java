package carousel.service.maglev.internal.config;

import carousel.api.config.AddressText;
import carousel.api.maglev.VirtualAddress;
import carousel.service.maglev.internal.config.FloatingSettings.Announcements;
import carousel.service.maglev.internal.config.FloatingSettings.Interfaces;
import carousel.service.maglev.internal.config.FloatingSettings.Preemption;
import carousel.service.maglev.internal.config.FloatingSettings.TrackedCheck;
import carousel.service.maglev.internal.health.Check;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Parses the keys {@code maglev.floating.*}. */
public final class FloatingKeys {
    private static final int MAX_WEIGHT = 253;
    private static final int MAX_REPEAT = 100;
    private static final Pattern WEIGHT = Pattern.compile("[+-]?[0-9]{1,3}");
    private static final Pattern NEWER_THAN_030 = Pattern.compile("vip\\.[^.]+\\.other_ports|floating\\.[^.]+\\."
            + "((addr|interface|weight)\\..+|reverse|preempt_nodes|garp_.+|verify_link)");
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

    /** Returns whether a balancer of release 0.3.0 rejects a configuration with this key. */
    public static boolean isNewerThan030(String key) {
        return NEWER_THAN_030.matcher(key).matches();
    }

    List<FloatingSettings> parse() throws InvalidConfigurationException {
        List<FloatingSettings> all = new ArrayList<>();
        for (String name : keys.sections("floating.")) {
            String prefix = "floating." + name + ".";
            Map<FloatingSettings.Address, Interfaces> addresses = addresses(prefix, name);
            Map<InetAddress, Interfaces> interfaces = new HashMap<>();
            addresses.forEach((address, names) -> interfaces.put(address.address(), names));
            all.add(new FloatingSettings(
                    name,
                    List.copyOf(addresses.keySet()),
                    interfaces,
                    priorities(prefix + "priority."),
                    preemption(prefix),
                    checks(prefix, name),
                    keys.text(prefix + "application", "", APPLICATION, "the name of a SAM application"),
                    announcements(prefix),
                    keys.flag(prefix + "verify_link", true)));
        }
        return all;
    }

    /** Reads {@code addr} and each {@code addr.PART}. The parts exist because a line of corosync.conf is short. */
    private Map<FloatingSettings.Address, Interfaces> addresses(String prefix, String name)
            throws InvalidConfigurationException {
        String ofSameName = virtualAddresses.stream()
                .filter(address -> address.name().equals(name))
                .map(address -> AddressText.of(address.address()))
                .findFirst()
                .orElse("");
        Interfaces common = interfaces(prefix + "interface");
        Map<FloatingSettings.Address, Interfaces> addresses = new LinkedHashMap<>();
        Set<String> parts = keys.sections(prefix + "addr.");
        for (String text : keys.list(prefix + "addr", parts.isEmpty() ? ofSameName : "")) {
            addresses.put(address(prefix + "addr", text), common);
        }
        for (String part : parts) {
            String key = prefix + "addr." + part;
            Interfaces own = interfaces(prefix + "interface." + part);
            for (String text : keys.list(key, "")) {
                addresses.put(address(key, text), own.names().isEmpty() ? common : own);
            }
        }
        if (addresses.isEmpty()) {
            throw KeyReader.invalid(prefix + "addr", "", "an IP address");
        }
        return addresses;
    }

    private Interfaces interfaces(String key) throws InvalidConfigurationException {
        return new Interfaces(MapKeys.PREFIX + key, keys.interfaces(key));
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
            int priority =
                    keys.number(prefix + node, FloatingSettings.DEFAULT_PRIORITY, 0, FloatingSettings.MAX_PRIORITY);
            if (priority != FloatingSettings.DEFAULT_PRIORITY) {
                priorities.put((int) Long.parseLong(node), priority);
            }
        }
        return priorities;
    }

    private Preemption preemption(String prefix) throws InvalidConfigurationException {
        Set<Integer> nodeIds = new HashSet<>();
        for (String node : keys.list(prefix + "preempt_nodes", "")) {
            if (!KeyReader.isNodeId(node)) {
                throw KeyReader.invalid(prefix + "preempt_nodes", node, "ids of nodes");
            }
            nodeIds.add((int) Long.parseLong(node));
        }
        return new Preemption(keys.flag(prefix + "preempt", false), nodeIds, millis(prefix + "preempt_delay_ms", 0));
    }

    private Announcements announcements(String prefix) throws InvalidConfigurationException {
        Announcements defaults = Announcements.DEFAULT;
        return new Announcements(
                keys.number(prefix + "garp_repeat", defaults.repeat(), 1, MAX_REPEAT),
                millis(prefix + "garp_delay_ms", defaults.delayMillis()),
                millis(prefix + "garp_refresh_ms", defaults.refreshMillis()),
                keys.number(prefix + "garp_refresh_repeat", defaults.refreshRepeat(), 1, MAX_REPEAT));
    }

    private int millis(String key, int defaultValue) throws InvalidConfigurationException {
        return keys.number(key, defaultValue, 0, ConfigurationParser.MAX_INTERVAL_MILLIS);
    }

    private List<TrackedCheck> checks(String prefix, String floating) throws InvalidConfigurationException {
        InetAddress address = keys.address(prefix + "check_addr", "127.0.0.1");
        List<String> reversed = keys.list(prefix + "reverse", "");
        Map<String, TrackedCheck> tracked = new LinkedHashMap<>();
        for (String name : keys.list(prefix + "check", "")) {
            Check check = checks.get(name);
            if (check != null) {
                tracked.put(
                        name,
                        new TrackedCheck(
                                ConfiguredProbes.ofFloating(floating, check, address),
                                weight(prefix + "weight." + name),
                                reversed.contains(name)));
            } else if (!name.equals("none")) {
                throw KeyReader.invalid(prefix + "check", name, "none or names of sections in maglev.check");
            }
        }
        String expected = "a check that " + MapKeys.PREFIX + prefix + "check lists";
        for (String name : reversed) {
            if (!tracked.containsKey(name)) {
                throw KeyReader.invalid(prefix + "reverse", name, expected);
            }
        }
        for (String name : keys.suffixes(prefix + "weight.")) {
            if (!tracked.containsKey(name)) {
                throw KeyReader.invalid(prefix + "weight." + name, name, "a key that ends with " + expected);
            }
        }
        return List.copyOf(tracked.values());
    }

    private int weight(String key) throws InvalidConfigurationException {
        String expected = "a number from -" + MAX_WEIGHT + " to " + MAX_WEIGHT;
        String text = keys.text(key, "0", WEIGHT, expected);
        int weight = Integer.parseInt(text);
        if (Math.abs(weight) > MAX_WEIGHT) {
            throw KeyReader.invalid(key, text, expected);
        }
        return weight;
    }
}
