package carousel.service.maglev.internal.config;

import carousel.api.config.AddressText;
import carousel.api.maglev.Affinity;
import carousel.api.maglev.HashKey;
import carousel.api.maglev.VirtualAddress;
import carousel.api.maglev.VirtualAddress.Echo;
import carousel.api.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.health.Check;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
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
public final class ConfigurationParser {
    static final int MAX_PORT = 65_535;
    static final int MAX_INTERVAL_MILLIS = 3_600_000;

    private static final int MAX_NUMBER = 999_999_999;
    private static final int TRACER_PORT = 7010;
    private static final String NO_KEY = "0".repeat(2 * HashKey.LENGTH);

    /** Linux limits the name of a network device to 15 characters. */
    private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9_-]{1,15}");

    private enum OtherPorts {
        DROP,
        LOCAL
    }

    private final KeyReader keys;

    private ConfigurationParser(KeyReader keys) {
        this.keys = keys;
    }

    /** Parses keys that are given without the prefix {@code maglev.}. */
    public static MaglevSettings parse(SortedMap<String, String> values) throws InvalidConfigurationException {
        return parse(new KeyReader(values));
    }

    static MaglevSettings parse(KeyReader keys) throws InvalidConfigurationException {
        MaglevSettings configuration = new ConfigurationParser(keys).parse();
        keys.checkAllRead();
        return configuration;
    }

    private MaglevSettings parse() throws InvalidConfigurationException {
        Map<String, Check> checks = new CheckKeys(keys).parse();
        Map<String, PoolSettings> pools = new PoolKeys(keys, checks).parse();
        List<VirtualAddress> addresses = addresses(pools);
        checkVirtualAddressesOfChecks(checks.values(), addresses);
        Map<Integer, Inet4Address> tunnels4 = tunnels("tunnel.", Inet4Address.class);
        Map<Integer, Inet6Address> tunnels6 = tunnels("tunnel6.", Inet6Address.class);
        checkTunnels(pools.values(), tunnels4, tunnels6);
        int connections = keys.number("connections", 1 << 20, 1024, 1 << 26);
        if (Integer.bitCount(connections) != 1) {
            throw KeyReader.invalid("connections", Integer.toString(connections), "a power of two");
        }
        String device = keys.text("device", "maglev", DEVICE, "1 to 15 letters, digits, _ or -");
        List<String> interfaces = keys.interfaces("interfaces");
        for (VirtualAddress address : addresses) {
            if (tunnels4.containsValue(address.address()) || tunnels6.containsValue(address.address())) {
                throw KeyReader.invalid(
                        "vip." + address.name() + ".addr",
                        AddressText.of(address.address()),
                        "an address that no node uses as its tunnel address");
            }
        }
        return new MaglevSettings(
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
                pools,
                new FloatingKeys(keys, checks, addresses).parse(),
                keys.number("hook_interval_ms", 60_000, 0, MAX_INTERVAL_MILLIS));
    }

    private static void checkVirtualAddressesOfChecks(Collection<Check> checks, List<VirtualAddress> addresses)
            throws InvalidConfigurationException {
        for (Check check : checks) {
            if (!check.vip().isEmpty()
                    && addresses.stream().noneMatch(address -> address.name().equals(check.vip()))) {
                throw KeyReader.invalid(
                        "check." + check.name() + ".vip", check.vip(), "the name of a section in maglev.vip");
            }
        }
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

    private <T extends InetAddress> Map<Integer, T> tunnels(String prefix, Class<T> family)
            throws InvalidConfigurationException {
        Map<Integer, T> tunnels = new TreeMap<>();
        for (String node : keys.suffixes(prefix)) {
            InetAddress address = keys.address(prefix + node, "");
            if (!KeyReader.isNodeId(node) || !family.isInstance(address)) {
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
     * Checks that every node with a tunnel address has one for each IP version that the tunnels use. Otherwise its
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
                    if (backend.encapsulation().isTunnel() && !(isV4 ? tunnels4 : tunnels6).containsKey(node)) {
                        throw new InvalidConfigurationException("Node " + Integer.toUnsignedString(node)
                                + " cannot send to the backend " + backend.name() + " of pool " + pool.name()
                                + "; set maglev." + (isV4 ? "tunnel." : "tunnel6.") + Integer.toUnsignedString(node)
                                + ".");
                    }
                }
            }
        }
    }

    private List<VirtualAddress> addresses(Map<String, PoolSettings> pools) throws InvalidConfigurationException {
        List<VirtualAddress> addresses = new ArrayList<>();
        Map<List<Object>, String> taken = new HashMap<>();
        for (String name : keys.names("vip.")) {
            KeyReader.checkName("vip." + name, name);
            VirtualAddress address = address("vip." + name + ".", name);
            PoolSettings pool = pools.get(address.pool());
            if (pool == null) {
                throw KeyReader.invalid("vip." + name + ".pool", address.pool(), "a pool that has backends");
            }
            checkFamilies(address, pool);
            String other = taken.put(List.of(address.address(), address.protocol(), address.port()), name);
            if (other != null) {
                throw new InvalidConfigurationException("The virtual addresses " + other + " and " + name
                        + " have the same address, protocol and port; change one of them.");
            }
            addresses.add(address);
        }
        return addresses;
    }

    /** Only a tunnel can carry packets to a backend whose address is of the other IP version. */
    private static void checkFamilies(VirtualAddress address, PoolSettings pool) throws InvalidConfigurationException {
        for (BackendSettings backend : pool.backends()) {
            if (!backend.encapsulation().isTunnel()
                    && (backend.address() instanceof Inet4Address) != (address.address() instanceof Inet4Address)) {
                throw new InvalidConfigurationException("The virtual address " + address.name() + " and the backend "
                        + backend.name() + " of pool " + pool.name()
                        + " have different IP versions; use a pool of the same version, or a tunnel.");
            }
        }
    }

    private @Nullable Affinity affinity(String prefix, InetAddress address) throws InvalidConfigurationException {
        int timeoutSeconds = keys.number(prefix + "affinity_s", 0, 0, Affinity.MAX_TIMEOUT_SECONDS);
        int bits = address.getAddress().length * Byte.SIZE;
        int prefixLength = keys.number(prefix + "affinity_prefix", bits, 0, bits);
        return timeoutSeconds == 0 ? null : new Affinity(timeoutSeconds, prefixLength);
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
        InetAddress address = keys.address(prefix + "addr", "");
        return new VirtualAddress(
                name,
                address,
                number,
                number == 0 ? 0 : keys.number(prefix + "port", 0, 0, MAX_PORT),
                keys.text(prefix + "pool", name),
                keys.choice(prefix + "key", FlowKey.FIVE_TUPLE, FlowKey.class),
                keys.flag(prefix + "conn", true),
                keys.flag(prefix + "frag", true),
                keys.choice(prefix + "icmp_echo", Echo.FORWARD, Echo.class),
                affinity(prefix, address),
                keys.choice(prefix + "other_ports", OtherPorts.DROP, OtherPorts.class) == OtherPorts.LOCAL);
    }
}
