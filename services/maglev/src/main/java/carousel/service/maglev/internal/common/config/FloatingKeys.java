package carousel.service.maglev.internal.common.config;

import static carousel.service.maglev.internal.common.config.ConfigurationParser.MAX_INTERVAL_MILLIS;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.config.FloatingSettings.Announcements;
import carousel.service.maglev.internal.common.config.FloatingSettings.Interfaces;
import carousel.service.maglev.internal.common.config.FloatingSettings.Preemption;
import carousel.service.maglev.internal.common.config.FloatingSettings.TrackedCheck;
import carousel.service.maglev.internal.common.health.Check;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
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
    private static final Pattern PREFIX_LENGTH = Pattern.compile("[1-9][0-9]{0,2}");
    private static final Pattern APPLICATION = Pattern.compile("[!-~]{0,255}");

    static final KeyTable KEYS = new KeyTable("maglev-floating", "maglev.floating.NAME");

    /** Addresses that move together, each with an optional {@code /PREFIX}. Without any, only commands run. */
    private static final Key ADDR = KEYS.add(Key.list("addr").defaultIs("that of `vip.NAME`"));

    /** More addresses, for a list that exceeds one line. PART is any name. */
    private static final Key PART_ADDR = KEYS.add(Key.list("addr.PART"));

    /** Network interfaces. A node uses the first that it has, preferably in the subnet. */
    private static final Key INTERFACE = KEYS.add(Key.list("interface").defaultIs("by subnet"));

    /** The interfaces for the addresses of {@code addr.PART}. */
    private static final Key PART_INTERFACE =
            KEYS.add(Key.list("interface.PART").defaultIs("as `interface`"));

    /** Whether the nodes probe for the addresses, and probe each other, on the interface of each address. */
    private static final Key VERIFY_LINK = KEYS.add(Key.flag("verify_link", true));

    /** Whether an owner needs quorum. With {@code no}, a node takes addresses for which no host answers. */
    private static final Key QUORUM = KEYS.add(Key.flag("quorum", true));

    /** Whether a node that cannot serve every address takes none. */
    private static final Key WHOLE = KEYS.add(Key.flag("whole", false));

    /** The priority of the node with the name or id ID. The highest wins, and 0 excludes the node. */
    private static final Key PRIORITY =
            KEYS.add(Key.number("priority.ID", FloatingSettings.DEFAULT_PRIORITY, 0, FloatingSettings.MAX_PRIORITY));

    /** Whether a node with a higher priority takes over from a working owner. */
    private static final Key PREEMPT = KEYS.add(Key.flag("preempt", false));

    /** The names or ids of nodes that take over although {@code preempt} is {@code no}. */
    private static final Key PREEMPT_NODES = KEYS.add(Key.list("preempt_nodes"));

    /** How long a node waits before it takes over from a working owner. */
    private static final Key PREEMPT_DELAY = KEYS.add(Key.number("preempt_delay_ms", 0, 0, MAX_INTERVAL_MILLIS));

    /** Health checks that must pass on the owner. */
    private static final Key CHECK = KEYS.add(Key.list("check"));

    /** With a weight, the check CHECK only changes the priority. */
    private static final Key CHECK_WEIGHT = KEYS.add(Key.number("weight.CHECK", 0, -MAX_WEIGHT, MAX_WEIGHT));

    /** The checks for which failing is the good result. */
    private static final Key REVERSE = KEYS.add(Key.list("reverse"));

    /** The address to which the checks go. */
    private static final Key CHECK_ADDR = KEYS.add(Key.text("check_addr", "127.0.0.1"));

    /** A supervised application that must run on the owner. */
    private static final Key APPLICATION_NAME = KEYS.add(Key.text("application"));

    /** The frames in a new owner's first announcement. */
    private static final Key GARP_REPEAT =
            KEYS.add(Key.number("garp_repeat", Announcements.DEFAULT.repeat(), 1, MAX_REPEAT));

    /** When the owner repeats its first announcement. 0 means never. */
    private static final Key GARP_DELAY =
            KEYS.add(Key.number("garp_delay_ms", Announcements.DEFAULT.delayMillis(), 0, MAX_INTERVAL_MILLIS));

    /** The interval of later announcements. 0 means never. */
    private static final Key GARP_REFRESH =
            KEYS.add(Key.number("garp_refresh_ms", Announcements.DEFAULT.refreshMillis(), 0, MAX_INTERVAL_MILLIS));

    /** The frames in each later announcement. */
    private static final Key GARP_REFRESH_REPEAT =
            KEYS.add(Key.number("garp_refresh_repeat", Announcements.DEFAULT.refreshRepeat(), 1, MAX_REPEAT));

    private final KeyReader keys;
    private final Map<String, Check> checks;
    private final Map<String, String> virtualAddressesByName = new HashMap<>();
    private final Set<InetAddress> balanced = new HashSet<>();

    /** For each address, the names of the interfaces of each of its uses. */
    private final Map<InetAddress, List<List<String>>> uses = new HashMap<>();

    private record Entry(FloatingSettings.Address address, Interfaces interfaces) {}

    FloatingKeys(KeyReader keys, Map<String, Check> checks, List<VirtualAddress> virtualAddresses) {
        this.keys = keys;
        this.checks = checks;
        for (VirtualAddress address : virtualAddresses) {
            virtualAddressesByName.put(address.name(), AddressText.of(address.address()));
            balanced.add(address.address());
        }
    }

    List<FloatingSettings> parse() throws InvalidConfigurationException {
        Map<String, List<Entry>> entries = new HashMap<>();
        for (String name : keys.sections("floating.")) {
            entries.put(name, addresses("floating." + name + ".", name));
        }
        List<FloatingSettings> all = new ArrayList<>();
        for (String name : keys.sections("floating.")) {
            String prefix = "floating." + name + ".";
            List<FloatingSettings.Address> addresses = new ArrayList<>();
            Map<InetAddress, Interfaces> interfaces = new HashMap<>();
            for (Entry entry : entries.getOrDefault(name, List.of())) {
                FloatingSettings.Address address = withUniqueId(entry);
                addresses.add(address);
                interfaces.put(address.id(), entry.interfaces());
            }
            all.add(new FloatingSettings(
                    name,
                    List.copyOf(addresses),
                    interfaces,
                    priorities(prefix + PRIORITY.prefix()),
                    preemption(prefix),
                    checks(prefix, name),
                    keys.text(APPLICATION_NAME.in(prefix), APPLICATION, "the name of a SAM application"),
                    announcements(prefix),
                    keys.flag(VERIFY_LINK.in(prefix)),
                    keys.flag(QUORUM.in(prefix)),
                    keys.flag(WHOLE.in(prefix))));
        }
        return all;
    }

    private FloatingSettings.Address withUniqueId(Entry entry) {
        FloatingSettings.Address plain = entry.address();
        if (uses.getOrDefault(plain.address(), List.of()).size() == 1) {
            return plain;
        }
        InetAddress id = LinkLocalIds.idOf(plain.address(), entry.interfaces().names());
        return new FloatingSettings.Address(plain.address(), plain.prefixLength(), plain.isBalanced(), id);
    }

    /** Reads {@code addr} and each {@code addr.PART}. The parts exist because a line of corosync.conf is short. */
    private List<Entry> addresses(String prefix, String name) throws InvalidConfigurationException {
        String ofSameName = virtualAddressesByName.getOrDefault(name, "");
        Interfaces common = interfaces(prefix + INTERFACE.name());
        List<Entry> addresses = new ArrayList<>();
        Set<String> parts = keys.sections(prefix + PART_ADDR.prefix());
        for (String text : keys.list(ADDR.in(prefix).withDefault(parts.isEmpty() ? ofSameName : ""))) {
            addresses.add(entry(prefix + "addr", text, common));
        }
        for (String part : parts) {
            String key = prefix + PART_ADDR.prefix() + part;
            Interfaces own = interfaces(prefix + PART_INTERFACE.prefix() + part);
            for (String text : keys.list(key, "")) {
                addresses.add(entry(key, text, own.names().isEmpty() ? common : own));
            }
        }
        return addresses;
    }

    private Interfaces interfaces(String key) throws InvalidConfigurationException {
        return new Interfaces(MapKeys.PREFIX + key, keys.interfaces(key));
    }

    private Entry entry(String key, String text, Interfaces interfaces) throws InvalidConfigurationException {
        String[] parts = text.split("/", 2);
        InetAddress address = keys.countedAddress(key, parts[0]);
        int bits = address.getAddress().length * Byte.SIZE;
        String length = parts.length == 1 ? Integer.toString(bits) : parts[1];
        if (!PREFIX_LENGTH.matcher(length).matches() || Integer.parseInt(length) > bits) {
            throw KeyReader.invalid(key, text, "a prefix length from 1 to " + bits);
        }
        if (address.isAnyLocalAddress() || address.isLoopbackAddress() || address.isMulticastAddress()) {
            throw KeyReader.invalid(key, text, "a unicast address that is not a loopback address");
        }
        boolean isBalanced = balanced.contains(address);
        List<String> names = interfaces.names();
        List<List<String>> earlier = uses.computeIfAbsent(address, _ -> new ArrayList<>());
        if (!earlier.isEmpty() && (isBalanced || !LinkLocalIds.isPerInterface(address))) {
            throw KeyReader.invalid(key, text, "an address that occurs only once in maglev.floating");
        }
        if (earlier.stream()
                .anyMatch(other -> other.isEmpty() || names.isEmpty() || !Collections.disjoint(other, names))) {
            throw KeyReader.invalid(
                    key, text, "a link-local address that occurs only once, or each time with other interfaces");
        }
        earlier.add(names);
        return new Entry(
                new FloatingSettings.Address(address, Integer.parseInt(length), isBalanced, address), interfaces);
    }

    private Map<Integer, Integer> priorities(String prefix) throws InvalidConfigurationException {
        Map<Integer, Integer> priorities = new TreeMap<>();
        for (String node : keys.suffixes(prefix)) {
            if (!KeyReader.isNodeId(node)) {
                throw KeyReader.invalid(prefix + node, node, "a key that ends with the id of a node");
            }
            int priority = keys.number(PRIORITY.named(prefix + node));
            if (priority != FloatingSettings.DEFAULT_PRIORITY) {
                priorities.put((int) Long.parseLong(node), priority);
            }
        }
        return priorities;
    }

    private Preemption preemption(String prefix) throws InvalidConfigurationException {
        Set<Integer> nodeIds = new HashSet<>();
        for (String node : keys.list(PREEMPT_NODES.in(prefix))) {
            if (!KeyReader.isNodeId(node)) {
                throw KeyReader.invalid(prefix + "preempt_nodes", node, "ids of nodes");
            }
            nodeIds.add((int) Long.parseLong(node));
        }
        return new Preemption(keys.flag(PREEMPT.in(prefix)), nodeIds, keys.number(PREEMPT_DELAY.in(prefix)));
    }

    private Announcements announcements(String prefix) throws InvalidConfigurationException {
        return new Announcements(
                keys.number(GARP_REPEAT.in(prefix)),
                keys.number(GARP_DELAY.in(prefix)),
                keys.number(GARP_REFRESH.in(prefix)),
                keys.number(GARP_REFRESH_REPEAT.in(prefix)));
    }

    private List<TrackedCheck> checks(String prefix, String floating) throws InvalidConfigurationException {
        InetAddress address = keys.address(CHECK_ADDR.in(prefix));
        List<String> reversed = keys.list(REVERSE.in(prefix));
        Map<String, TrackedCheck> tracked = new LinkedHashMap<>();
        for (String name : keys.list(CHECK.in(prefix))) {
            Check check = checks.get(name);
            if (check != null) {
                tracked.put(
                        name,
                        new TrackedCheck(
                                ConfiguredProbes.ofFloating(floating, check, address),
                                weight(prefix + CHECK_WEIGHT.prefix() + name),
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
        for (String name : keys.suffixes(prefix + CHECK_WEIGHT.prefix())) {
            if (!tracked.containsKey(name)) {
                throw KeyReader.invalid(
                        prefix + CHECK_WEIGHT.prefix() + name, name, "a key that ends with " + expected);
            }
        }
        return List.copyOf(tracked.values());
    }

    private int weight(String key) throws InvalidConfigurationException {
        String expected = "a number from -" + MAX_WEIGHT + " to " + MAX_WEIGHT;
        String text = keys.text(CHECK_WEIGHT.named(key), WEIGHT, expected);
        int weight = Integer.parseInt(text);
        if (Math.abs(weight) > MAX_WEIGHT) {
            throw KeyReader.invalid(key, text, expected);
        }
        return weight;
    }
}
