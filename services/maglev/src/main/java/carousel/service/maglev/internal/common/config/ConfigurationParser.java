package carousel.service.maglev.internal.common.config;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    static final int DEFAULT_CONNECTIONS = 1 << 20;

    private static final int MAX_NUMBER = 999_999_999;
    private static final String NO_KEY = "0".repeat(2 * HashKey.LENGTH);

    /** Linux limits the name of a network device to 15 characters. */
    private static final Pattern DEVICE = Pattern.compile("[A-Za-z0-9_-]{1,15}");

    private enum OtherPorts {
        DROP,
        LOCAL
    }

    static final KeyTable VIP_KEYS = new KeyTable("maglev-vip", "maglev.vip.NAME");

    /** The virtual address, IPv4 or IPv6. */
    private static final Key ADDR = VIP_KEYS.add(Key.text("addr").required());

    /** {@code tcp}, {@code udp}, {@code sctp} or {@code any}. A specific protocol takes precedence over {@code any}. */
    private static final Key PROTO = VIP_KEYS.add(Key.text("proto", "tcp"));

    /** The port. 0 means any port, and a specific port takes precedence over it. */
    private static final Key PORT = VIP_KEYS.add(Key.number("port", 0, 0, MAX_PORT));

    /** The pool that serves the address. */
    private static final Key POOL = VIP_KEYS.add(Key.text("pool").defaultIs("NAME"));

    /** The fields of a packet that select the backend. {@code three-tuple} leaves out the ports. */
    private static final Key FLOW_KEY = VIP_KEYS.add(Key.choice("key", FlowKey.FIVE_TUPLE));

    /** The seconds for which an idle client keeps its backend. 0 turns affinity off. */
    private static final Key AFFINITY = VIP_KEYS.add(Key.number("affinity_s", 0, 0, Affinity.MAX_TIMEOUT_SECONDS));

    /** The number of leading address bits that identify a client. */
    private static final Key AFFINITY_PREFIX =
            VIP_KEYS.add(Key.number("affinity_prefix").defaultIs("whole address"));

    /** Whether flows are remembered, so that they keep their backend when the pool changes. */
    private static final Key CONN = VIP_KEYS.add(Key.flag("conn", true));

    /** Whether fragments are forwarded. */
    private static final Key FRAG = VIP_KEYS.add(Key.flag("frag", true));

    /**
     * What happens to pings. {@code forward} sends them to a backend, and so does {@code reply} if they are fragmented.
     */
    private static final Key ICMP_ECHO = VIP_KEYS.add(Key.choice("icmp_echo", Echo.FORWARD));

    /** With {@code local}, the host serves the other ports of the address. */
    private static final Key OTHER_PORTS = VIP_KEYS.add(Key.choice("other_ports", OtherPorts.DROP));

    static final KeyTable GENERAL_KEYS = new KeyTable("maglev-general", "maglev");

    /** The source address of the IPv4 tunnel packets that the node with the name or id ID sends to backends. */
    private static final Key TUNNEL = GENERAL_KEYS.add(Key.text("tunnel.ID"));

    /** The source address of the IPv6 tunnel packets that the node with the name or id ID sends to backends. */
    private static final Key TUNNEL6 = GENERAL_KEYS.add(Key.text("tunnel6.ID"));

    /** The flow hash's key, 32 hexadecimal digits. A generated key is stored in the state directory. */
    private static final Key HASH_KEY = GENERAL_KEYS.add(Key.text("hash_key").defaultIs("generated"));

    /** The largest packet to a backend, in bytes. */
    private static final Key MTU = GENERAL_KEYS.add(Key.number("mtu", 1500, 576, MAX_PORT));

    /** The UDP port for GUE. */
    private static final Key GUE_PORT = GENERAL_KEYS.add(Key.number("gue_port", 6080, 1, MAX_PORT));

    /** The entries of the flow table, a power of two. The default heap allows up to 4194304. */
    private static final Key CONNECTIONS =
            GENERAL_KEYS.add(Key.number("connections", DEFAULT_CONNECTIONS, 1024, 1 << 26));

    /** Flows above this rate are forwarded but not remembered. */
    private static final Key NEW_FLOWS = GENERAL_KEYS.add(Key.number("new_flows_per_second", 125_000, 0, MAX_NUMBER));

    /** The name of the network device that the node creates. */
    private static final Key DEVICE_NAME = GENERAL_KEYS.add(Key.text("device", "maglev"));

    /** A client address to debug. It gets a UDP report on the route of each packet. */
    private static final Key TRACER = GENERAL_KEYS.add(Key.text("tracer"));

    /** The UDP port for the tracer's reports. */
    private static final Key TRACER_PORT = GENERAL_KEYS.add(Key.number("tracer_port", 7010, 1, MAX_PORT));

    /** Whether the XDP program and the device outlive the node. */
    private static final Key PERSISTENT = GENERAL_KEYS.add(Key.flag("persistent", false));

    /** The interfaces for the XDP program. */
    private static final Key INTERFACES = GENERAL_KEYS.add(Key.list("interfaces"));

    /** How often the hook repeats an announcement. 0 means never. */
    private static final Key HOOK_INTERVAL =
            GENERAL_KEYS.add(Key.number("hook_interval_ms", 60_000, 0, MAX_INTERVAL_MILLIS));

    private final KeyReader keys;

    private ConfigurationParser(KeyReader keys) {
        this.keys = keys;
    }

    /** Parses keys that are given without the prefix {@code maglev.}. */
    public static MaglevSettings parse(SortedMap<String, String> values) throws InvalidConfigurationException {
        return parse(new KeyReader(values));
    }

    /** Returns the settings, or nothing if the keys are invalid. */
    public static Optional<MaglevSettings> tryParse(SortedMap<String, String> values) {
        try {
            return Optional.of(parse(values));
        } catch (InvalidConfigurationException e) {
            return Optional.empty();
        }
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
        Map<Integer, Inet4Address> tunnels4 = tunnels(TUNNEL.prefix(), Inet4Address.class);
        Map<Integer, Inet6Address> tunnels6 = tunnels(TUNNEL6.prefix(), Inet6Address.class);
        checkTunnels(pools.values(), tunnels4, tunnels6);
        int connections = keys.number(CONNECTIONS);
        if (Integer.bitCount(connections) != 1) {
            throw KeyReader.invalid("connections", Integer.toString(connections), "a power of two");
        }
        String device = keys.text(DEVICE_NAME, DEVICE, "1 to 15 letters, digits, _ or -");
        List<String> interfaces = keys.interfaces(INTERFACES.name());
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
                keys.number(GUE_PORT),
                keys.number(MTU),
                keys.number(NEW_FLOWS),
                connections,
                device,
                interfaces,
                keys.flag(PERSISTENT),
                tracer(),
                addresses,
                pools,
                new FloatingKeys(keys, checks, addresses).parse(),
                keys.number(HOOK_INTERVAL));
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
        String digits = keys.text(HASH_KEY.withDefault(NO_KEY));
        try {
            return HashKey.parse(digits);
        } catch (IllegalArgumentException e) {
            // Do not quote the value: a mistyped hash key would reveal most of the secret.
            throw new InvalidConfigurationException("maglev.hash_key is invalid, expected 32 hexadecimal digits.");
        }
    }

    private @Nullable InetSocketAddress tracer() throws InvalidConfigurationException {
        int port = keys.number(TRACER_PORT);
        return keys.has(TRACER) ? new InetSocketAddress(keys.address(TRACER), port) : null;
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
        int timeoutSeconds = keys.number(AFFINITY.in(prefix));
        int bits = address.getAddress().length * Byte.SIZE;
        int prefixLength =
                keys.number(AFFINITY_PREFIX.in(prefix).withDefault(bits).between(0, bits));
        return timeoutSeconds == 0 ? null : new Affinity(timeoutSeconds, prefixLength);
    }

    private VirtualAddress address(String prefix, String name) throws InvalidConfigurationException {
        String protocol = keys.text(PROTO.in(prefix));
        int number = switch (protocol) {
            case "tcp" -> 6;
            case "udp" -> 17;
            case "sctp" -> 132;
            case "any" -> 0;
            default -> throw KeyReader.invalid(prefix + "proto", protocol, "tcp, udp, sctp or any");
        };
        InetAddress address = keys.address(ADDR.in(prefix));
        return new VirtualAddress(
                name,
                address,
                number,
                number == 0 ? 0 : keys.number(PORT.in(prefix)),
                keys.text(POOL.in(prefix).withDefault(name)),
                keys.choice(FLOW_KEY.in(prefix), FlowKey.class),
                keys.flag(CONN.in(prefix)),
                keys.flag(FRAG.in(prefix)),
                keys.choice(ICMP_ECHO.in(prefix), Echo.class),
                affinity(prefix, address),
                keys.choice(OTHER_PORTS.in(prefix), OtherPorts.class) == OtherPorts.LOCAL);
    }
}
