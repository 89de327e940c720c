package carousel.service.maglev.internal.control;

import carousel.api.config.AddressText;
import carousel.api.maglev.Backend.Encapsulation;
import carousel.api.maglev.HashKey;
import carousel.api.maglev.VirtualAddress;
import carousel.api.maglev.VirtualAddress.Echo;
import carousel.api.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.control.Configuration.AdminState;
import carousel.service.maglev.internal.control.Configuration.BackendSettings;
import carousel.service.maglev.internal.control.Configuration.Check;
import carousel.service.maglev.internal.control.Configuration.CheckType;
import carousel.service.maglev.internal.control.Configuration.PoolSettings;
import carousel.service.maglev.internal.table.MaglevTable;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and validates the {@code maglev.*} keys. A single invalid key rejects the whole configuration. */
final class ConfigurationParser {
    private static final int MAX_NUMBER = 999_999_999;
    private static final int MAX_PORT = 65_535;
    private static final int TRACER_PORT = 7010;
    private static final int MAX_NAME_BYTES = 128;
    private static final int MAX_TIMEOUT_MILLIS = 60_000;
    private static final int MAX_INTERVAL_MILLIS = 3_600_000;
    private static final String NO_KEY = "0".repeat(2 * HashKey.LENGTH);
    private static final String NAME_RULE = "a name of at most 64 letters, digits, _ and -";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /** Linux limits the name of a network device to 15 characters. */
    private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9_-]{1,15}");

    private static final Pattern INTERFACE = Pattern.compile("[^\\p{Cntrl}/]{1,15}");
    private static final long MAX_NODE_ID = 0xffff_ffffL;
    private static final Pattern NODE_ID = Pattern.compile("[0-9]{1,10}");
    private static final Pattern PATH = Pattern.compile("/[!-~]{0,1023}");
    private static final Pattern LIST = Pattern.compile("[ ,]+");

    private final KeyReader keys;

    private ConfigurationParser(KeyReader keys) {
        this.keys = keys;
    }

    /** Parses keys that are given without the prefix {@code maglev.}. */
    static Configuration parse(SortedMap<String, String> values) throws InvalidConfigurationException {
        return parse(new KeyReader(values));
    }

    static Configuration parse(KeyReader keys) throws InvalidConfigurationException {
        Configuration configuration = new ConfigurationParser(keys).parse();
        keys.checkAllRead();
        return configuration;
    }

    private Configuration parse() throws InvalidConfigurationException {
        int tableSize = tableSize("table_size", MaglevTable.DEFAULT_SIZE);
        Map<String, Check> checks = new HashMap<>();
        for (String name : keys.names("check.")) {
            checks.put(name, check(name));
        }
        Map<String, PoolSettings> pools = new TreeMap<>();
        for (String name : poolNames()) {
            pools.put(name, pool(name, tableSize, checks));
        }
        checkFallbacks(pools);
        List<VirtualAddress> addresses = addresses(pools.keySet());
        Map<Integer, Inet4Address> tunnels4 = tunnels("tunnel.", Inet4Address.class);
        Map<Integer, Inet6Address> tunnels6 = tunnels("tunnel6.", Inet6Address.class);
        checkTunnels(pools.values(), tunnels4, tunnels6);
        int connections = keys.number("connections", 1 << 20, 1024, 1 << 26);
        if (Integer.bitCount(connections) != 1) {
            throw KeyReader.invalid("connections", Integer.toString(connections), "a power of two");
        }
        String device = keys.text("device", "maglev", DEVICE, "1 to 15 letters, digits, _ or -");
        List<String> interfaces = list(keys.text("interfaces", ""));
        for (String name : interfaces) {
            if (!INTERFACE.matcher(name).matches()) {
                throw KeyReader.invalid("interfaces", name, "names of network interfaces");
            }
        }
        for (VirtualAddress address : addresses) {
            if (tunnels4.containsValue(address.address()) || tunnels6.containsValue(address.address())) {
                throw KeyReader.invalid(
                        "vip." + address.name() + ".addr",
                        AddressText.of(address.address()),
                        "an address that no node uses as its tunnel address");
            }
        }
        return new Configuration(
                hashKey(),
                tunnels4,
                tunnels6,
                keys.number("gue_port", 6080, 1, MAX_PORT),
                keys.number("mtu", 1500, 576, MAX_PORT),
                keys.number("new_flows_per_second", 125_000, 0, MAX_NUMBER),
                connections,
                device,
                interfaces,
                keys.flag("persistent", false),
                tracer(),
                addresses,
                pools);
    }

    private static List<String> list(String text) {
        return LIST.splitAsStream(text).filter(item -> !item.isEmpty()).toList();
    }

    private HashKey hashKey() throws InvalidConfigurationException {
        String digits = keys.text("hash_key", NO_KEY);
        try {
            return HashKey.parse(digits);
        } catch (IllegalArgumentException e) {
            // Do not quote the value: a mistyped hash key would reveal most of the secret.
            throw new InvalidConfigurationException("maglev.hash_key is invalid, expected 32 hexadecimal digits.");
        }
    }

    private @Nullable InetSocketAddress tracer() throws InvalidConfigurationException {
        int port = keys.number("tracer_port", TRACER_PORT, 1, MAX_PORT);
        return keys.has("tracer") ? new InetSocketAddress(keys.address("tracer", ""), port) : null;
    }

    private int tableSize(String key, int defaultSize) throws InvalidConfigurationException {
        int size = keys.number(key, defaultSize, MaglevTable.MIN_SIZE, MaglevTable.MAX_SIZE);
        if (!MaglevTable.isValidSize(size)) {
            throw KeyReader.invalid(key, Integer.toString(size), "a prime, such as 65537 or 655373");
        }
        return size;
    }

    private <T extends InetAddress> Map<Integer, T> tunnels(String prefix, Class<T> family)
            throws InvalidConfigurationException {
        Map<Integer, T> tunnels = new TreeMap<>();
        for (String node : keys.suffixes(prefix)) {
            InetAddress address = keys.address(prefix + node, "");
            if (!isNodeId(node) || !family.isInstance(address)) {
                throw KeyReader.invalid(
                        prefix + node,
                        address.getHostAddress(),
                        "the id of a node and " + (family == Inet4Address.class ? "an IPv4" : "an IPv6") + " address");
            }
            if (tunnels.containsValue(family.cast(address))) {
                throw KeyReader.invalid(prefix + node, address.getHostAddress(), "an address that no other node has");
            }
            tunnels.put((int) Long.parseLong(node), family.cast(address));
        }
        return tunnels;
    }

    /**
     * Checks that every node with a tunnel address has one for each IP version that the backends use. Otherwise its
     * data plane would reject the whole forwarding state.
     */
    private static void checkTunnels(
            Collection<PoolSettings> pools, Map<Integer, Inet4Address> tunnels4, Map<Integer, Inet6Address> tunnels6)
            throws InvalidConfigurationException {
        Set<Integer> nodes = new TreeSet<>(tunnels4.keySet());
        nodes.addAll(tunnels6.keySet());
        for (PoolSettings pool : pools) {
            for (BackendSettings backend : pool.backends()) {
                boolean isV4 = backend.address() instanceof Inet4Address;
                for (int node : nodes) {
                    if (!(isV4 ? tunnels4 : tunnels6).containsKey(node)) {
                        throw new InvalidConfigurationException("Node " + Integer.toUnsignedString(node)
                                + " cannot send to the backend " + backend.name() + " of pool " + pool.name()
                                + "; set maglev." + (isV4 ? "tunnel." : "tunnel6.") + Integer.toUnsignedString(node)
                                + ".");
                    }
                }
            }
        }
    }

    private static boolean isNodeId(String text) {
        return NODE_ID.matcher(text).matches() && Long.parseLong(text) <= MAX_NODE_ID;
    }

    private Check check(String name) throws InvalidConfigurationException {
        checkName("check." + name, name);
        String prefix = "check." + name + ".";
        CheckType type = keys.choice(prefix + "type", CheckType.TCP, CheckType.class);
        int port = type == CheckType.ICMP ? 0 : keys.number(prefix + "port", 0, 1, MAX_PORT);
        String path = keys.text(
                prefix + "path", "/", PATH, "a path of at most 1024 characters that begins with / and has no spaces");
        return new Check(
                name,
                type,
                port,
                path,
                keys.number(prefix + "interval_ms", 2000, 100, MAX_INTERVAL_MILLIS),
                keys.number(prefix + "timeout_ms", 1000, 10, MAX_TIMEOUT_MILLIS),
                keys.number(prefix + "rise", 3, 1, 1000),
                keys.number(prefix + "fall", 3, 1, 1000));
    }

    private Set<String> poolNames() {
        Set<String> names = new TreeSet<>();
        keys.suffixes("pool.").forEach(key -> names.add(key.split("\\.", 2)[0]));
        return names;
    }

    private PoolSettings pool(String name, int tableSize, Map<String, Check> checks)
            throws InvalidConfigurationException {
        checkName("pool." + name, name);
        String prefix = "pool." + name + ".";
        int size = tableSize(prefix + "table_size", tableSize);
        Encapsulation encapsulation = keys.choice(prefix + "encap", Encapsulation.GRE, Encapsulation.class);
        List<BackendSettings> backends = new ArrayList<>();
        for (String text : list(keys.text(prefix + "backends", ""))) {
            InetAddress address = KeyReader.literal(prefix + "backends", text);
            backends.add(new BackendSettings(AddressText.of(address), address, 1, AdminState.UP, encapsulation));
        }
        for (String backend : keys.names(prefix + "backend.")) {
            backends.add(backend(prefix + "backend.", backend, encapsulation));
        }
        backends.sort(Comparator.comparing(
                backend -> backend.name().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned));
        for (int i = 1; i < backends.size(); i++) {
            if (backends.get(i).name().equals(backends.get(i - 1).name())) {
                throw new InvalidConfigurationException("The pool " + name + " has the backend "
                        + backends.get(i).name() + " twice; remove one entry.");
            }
        }
        if (backends.size() > size) {
            throw new InvalidConfigurationException("The pool " + name + " has " + backends.size()
                    + " backends and a table of " + size + " slots; set a larger maglev." + prefix + "table_size.");
        }
        return new PoolSettings(
                name,
                size,
                backends,
                checkOf(prefix, name, checks),
                keys.number(prefix + "slow_start_ms", 0, 0, MAX_INTERVAL_MILLIS),
                keys.has(prefix + MapKeys.REPLICATED_FALLBACK)
                        ? keys.text(prefix + MapKeys.REPLICATED_FALLBACK, "")
                        : null);
    }

    /** Requires GRE for fallback pools, because only GRE can mark a packet as already redirected. */
    private static void checkFallbacks(Map<String, PoolSettings> pools) throws InvalidConfigurationException {
        for (PoolSettings pool : pools.values()) {
            String name = pool.fallback();
            if (name == null) {
                continue;
            }
            PoolSettings other = pools.get(name);
            if (other == null
                    || other.equals(pool)
                    || other.backends().stream().anyMatch(backend -> backend.encapsulation() != Encapsulation.GRE)) {
                throw KeyReader.invalid(
                        "pool." + pool.name() + ".fallback (or last_resort)",
                        name,
                        "the name of another pool whose backends all use encap gre");
            }
        }
    }

    private static void checkName(String key, String name) throws InvalidConfigurationException {
        if (!NAME.matcher(name).matches()) {
            throw KeyReader.invalid(key, name, NAME_RULE);
        }
    }

    private @Nullable Check checkOf(String prefix, String pool, Map<String, Check> checks)
            throws InvalidConfigurationException {
        boolean isNamed = keys.has(prefix + "check");
        String name = keys.text(prefix + "check", pool);
        Check check = checks.get(name);
        if (isNamed && check == null && !name.equals("none")) {
            throw KeyReader.invalid(prefix + "check", name, "none or the name of a section in maglev.check");
        }
        return check;
    }

    private BackendSettings backend(String prefix, String name, Encapsulation encapsulation)
            throws InvalidConfigurationException {
        if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            throw KeyReader.invalid(prefix + name, name, "a name of at most 128 bytes");
        }
        String key = prefix + name + ".";
        return new BackendSettings(
                name,
                keys.address(key + "addr", name),
                keys.number(key + "weight", 1, 0, MaglevTable.MAX_WEIGHT),
                keys.choice(key + "state", AdminState.UP, AdminState.class),
                keys.choice(key + "encap", encapsulation, Encapsulation.class));
    }

    private List<VirtualAddress> addresses(Set<String> pools) throws InvalidConfigurationException {
        List<VirtualAddress> addresses = new ArrayList<>();
        Map<List<Object>, String> taken = new HashMap<>();
        for (String name : keys.names("vip.")) {
            checkName("vip." + name, name);
            VirtualAddress address = address("vip." + name + ".", name);
            if (!pools.contains(address.pool())) {
                throw KeyReader.invalid("vip." + name + ".pool", address.pool(), "a pool that has backends");
            }
            String other = taken.put(List.of(address.address(), address.protocol(), address.port()), name);
            if (other != null) {
                throw new InvalidConfigurationException("The virtual addresses " + other + " and " + name
                        + " have the same address, protocol and port; change one of them.");
            }
            addresses.add(address);
        }
        return addresses;
    }

    private VirtualAddress address(String prefix, String name) throws InvalidConfigurationException {
        String protocol = keys.text(prefix + "proto", "tcp");
        int number = switch (protocol) {
            case "tcp" -> 6;
            case "udp" -> 17;
            case "sctp" -> 132;
            case "any" -> 0;
            default -> throw KeyReader.invalid(prefix + "proto", protocol, "tcp, udp, sctp or any");
        };
        return new VirtualAddress(
                name,
                keys.address(prefix + "addr", ""),
                number,
                number == 0 ? 0 : keys.number(prefix + "port", 0, 0, MAX_PORT),
                keys.text(prefix + "pool", name),
                keys.choice(prefix + "key", FlowKey.FIVE_TUPLE, FlowKey.class),
                keys.flag(prefix + "conn", true),
                keys.flag(prefix + "frag", true),
                keys.choice(prefix + "icmp_echo", Echo.FORWARD, Echo.class));
    }
}
